import type { Translation } from '../translation';

export const phone: Translation['phone'] = {
  all: (page) => `Alle Geräte und Einstellungen stehen unter ${page}`,
  another: 'Weiteres Handy hinzufügen',
  askAdmin: {
    heading: 'Ein Admin muss zuerst einen Weg in dein Zuhause öffnen.',
    lead: (guide) => `Bitte einen Admin, „${guide}“ zu wählen. Danach geht es hier von selbst weiter.`,
  },
  way: {
    heading: 'Öffne zuerst einen Weg in dein Zuhause.',
    domain:
      'Richte möglichst zuerst eine Domain ein. Dein Handy findet dein Zuhause dann auch nach einem Wechsel der Adresse und behält sein übriges Internet, wenn der Server ausfällt.',
    next: {
      wireguard: 'WireGuard gibt deinem Handy eine private Verbindung zu diesem Server.',
      ipv6: 'IPv6 ist für diesen Anschluss der einfachste Weg, aber dein Handy braucht dann überall IPv6. Ein Relay funktioniert überall und kostet eine kleine Miete.',
      relay:
        'Dein Zuhause braucht ein Relay: einen kleinen gemieteten Rechner, der ihm eine öffentliche Adresse leiht.',
    },
  },
  app: {
    heading: 'Installiere die WireGuard-App auf deinem Handy.',
    lead: 'Scanne diesen Code mit der Kamera, oder folge dem Link, wenn du das auf dem Handy liest. Die App ist kostenlos und braucht kein Konto.',
    code: 'Code zum Laden der App',
    link: 'WireGuard-App holen',
  },
  names: {
    label: 'Alle Namen über den Server nachschlagen',
    needs: {
      NoDomain: 'Namen, die auf .local enden, brauchen das. Mit einer Domain ginge es ohne.',
      NamesLeadElsewhere: 'Die Namen in deiner Domain brauchen das, weil manche sonst am Tunnel vorbeiführen.',
    },
    optional: 'Nur Namen, die auf .local enden, brauchen das. Die in deiner Domain funktionieren auch ohne.',
    outage:
      'Solange der Tunnel an und dein Server nicht erreichbar ist, öffnet dieses Gerät gar keine Website. Schalte den Tunnel dann aus.',
    byNumber:
      'Dieses Gerät behält sein übriges Internet, wenn der Server ausfällt, öffnet Apps aber nur über ihre Nummer.',
    safe: 'Dieses Gerät behält sein übriges Internet, wenn der Server ausfällt.',
  },
  tunnel: {
    heading: 'Schalte den Tunnel in der WireGuard-App ein.',
    lead: 'Ein Code wird nur einmal angezeigt und gilt fünf Minuten. Wenn die App ihn nicht hat, erstelle einen neuen.',
    waiting: (name) => `Warten darauf, dass sich ${name} verbindet.`,
    again: 'Neuen Code erstellen',
  },
  outside: {
    heading: 'Öffne Hearth von außen.',
    steps: [
      'Schalte auf dem Handy das WLAN aus, damit es mobile Daten nutzt.',
      'Lass den Tunnel in der WireGuard-App eingeschaltet.',
      'Scanne diesen Code mit der Kamera, oder öffne den Link auf dem Handy.',
    ],
    code: 'Code für das Dashboard',
    waiting: (name) => `Warten darauf, dass ${name} Hearth von außen öffnet. Dein eigenes WLAN zählt nicht.`,
    trouble:
      'Wenn sich die Seite nicht öffnet, schalte den Tunnel aus und wieder ein. Hilft das nicht, sollte ein Admin den Weg in dein Zuhause prüfen.',
  },
  outdated: (name) => `${name} braucht vielleicht einen neuen Code.`,
  suspended: (name) => `${name} kann sich zurzeit nicht verbinden.`,
  done: {
    heading: 'Hearth funktioniert auf deinem Handy, auch unterwegs.',
    opened: (name) => `${name} hat Hearth von außen geöffnet.`,
    keep: (url) => `Speichere darauf ${url} als Lesezeichen, und schalte unterwegs den Tunnel ein.`,
    certificate:
      'Einige deiner Apps brauchen eine sichere Adresse. Installiere für sie auch das Zertifikat auf dem Handy.',
  },
};
