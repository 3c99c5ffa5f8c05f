import type { Translation } from '../translation';

export const remote: Translation['remote'] = {
  title: 'Unterwegs',
  line: 'Nutze deine Apps und Dateien unterwegs, über ein privates Netzwerk.',
  open: 'Deine Geräte',
  see: 'Sieh dir den Status des Fernzugriffs und deiner Geräte an.',
  heading: (count) =>
    count === 0
      ? 'Kein Gerät erreicht dein Zuhause von außen.'
      : `${count === 1 ? '1 Gerät kann' : `${count} Geräte können`} dein Zuhause von außen erreichen.`,
  lead: 'Ein Gerät, das du hinzufügst, bekommt eine private, verschlüsselte Verbindung zu diesem Server. Es öffnet Apps und Freigaben unter denselben Namen wie zu Hause, und sonst nichts in deinem Zuhause.',
  guide: 'Auf meinem Handy nutzen',
  manual: 'So funktioniert es',
  failed: 'Das hat nicht geklappt',
  devices: {
    add: 'Mein Handy hinzufügen',
    off: 'Schalte zuerst WireGuard ein.',
    notReady: 'Ein Handy kann sich noch nicht verbinden. Auf dieser Seite steht, was fehlt.',
    name: 'Name des Geräts',
    nameDefault: 'Handy',
    before:
      'Installiere darauf zuerst die WireGuard-App. Der folgende Code gilt fünf Minuten und nur für dieses eine Gerät.',
    next: 'Code anzeigen',
    preparing: 'Der Code wird vorbereitet …',
    code: 'Code für die WireGuard-App',
    steps: [
      'Tippe in der WireGuard-App auf + und scanne diesen Code.',
      'Nenne den Tunnel „zuhause“ und schalte ihn ein.',
      'Wenn hier nichts passiert, schalte kurz das WLAN aus.',
    ],
    secret: 'Der Code ist der Schlüssel zu deinem Zuhause. Zeige ihn niemandem.',
    download: 'Als Datei herunterladen',
    downloadHint:
      'Für einen Computer, oder wenn du das auf dem Handy selbst liest: Importiere die Datei in der WireGuard-App.',
    connected: (name) => `${name} hat sich verbunden.`,
    expired: 'Das Gerät hat sich nicht rechtzeitig verbunden',
    expiredHint:
      'Schließe dieses Fenster und versuche es erneut. Wenn es wieder passiert, sollte ein Admin den Weg hinein prüfen: den Port am Router, IPv6 oder das Relay.',
    unsafe: 'Der Server hat Einstellungen geschickt, die nicht sicher sind',
    done: 'Fertig',
    of: (name, person) => `${name}, von ${person}`,
    lastSeen: 'Zuletzt verbunden',
    remove: 'Entfernen',
    removeTitle: (name) => `${name} entfernen?`,
    removeLead:
      'Das Gerät verliert sofort seine Verbindung. Um es wieder zu nutzen, fügst du es mit einem neuen Code hinzu.',
  },
  wireguard: {
    title: 'WireGuard',
    lead: 'Braucht nirgends ein Konto, aber einen Weg hinein: einen Port an deinem Router, IPv6 oder ein Relay.',
    on: 'WireGuard einschalten',
    off: 'Ausschalten',
    offTitle: 'WireGuard ausschalten?',
    offLead:
      'Alle Geräte verlieren ihre Verbindung, vielleicht auch das, das du gerade nutzt. Nach dem Einschalten funktionieren sie wieder.',
    change: 'Einstellungen',
    save: 'Speichern',
    openPort: 'Den Router bitten, den Port zu öffnen',
    openPortHint: 'Ohne das, oder wenn der Router ablehnt, sagt dir Hearth, was du dort eintragen musst.',
    endpoint: 'Name deines Zuhauses im Internet',
    endpointHint:
      'Wenn du das leer lässt, nutzen Geräte deine öffentliche Adresse und finden dein Zuhause nicht mehr, sobald sie sich ändert.',
    port: 'Port',
    changeHint: 'Wenn sich der Name oder der Port ändert, müssen die Geräte neu hinzugefügt werden.',
    at: (endpoint) => `Geräte verbinden sich mit ${endpoint}.`,
    opened: 'Der Router leitet den Port weiter.',
    withRelay: {
      openPortHint: 'Dein Relay braucht keinen Port am Router.',
      endpointHint:
        'Wenn du das leer lässt, nutzen Geräte die Adresse deines Relays und müssen neu hinzugefügt werden, wenn sie sich ändert.',
    },
  },
  ipv6: {
    title: 'IPv6',
    lead: 'Viele Anschlüsse ohne öffentliche IPv4-Adresse sind über IPv6 erreichbar. Das kostet nichts, geht aber nur für Besucher, deren eigenes Netz IPv6 hat.',
    on: 'IPv6 verwenden',
    change: 'Ändern',
    save: 'Speichern',
    effect:
      'Hearth veröffentlicht die IPv6-Adresse dieses Servers für WireGuard und für die Apps, die du ins Internet stellst, und folgt ihr, wenn sie sich ändert. Alles andere in Hearth bleibt zu Hause.',
    openPorts: 'Den Router bitten, die Ports durchzulassen',
    openPortsHint: 'Viele Router bieten das nicht an. Hearth sagt dir dann, was du dort erlauben musst.',
    at: (address) => `Der Server hat die Adresse ${address}.`,
    only: 'Nur die IPv6-Adresse veröffentlichen',
    onlyHint:
      'Für einen Anschluss, der seine IPv4-Adresse mit anderen Haushalten teilt. Geräte würden sonst diese versuchen und sich nie verbinden.',
    notYet: 'Es ist eingeschaltet, aber noch ist keine Adresse veröffentlicht.',
    opened: 'Der Router lässt die Ports durch.',
    off: 'IPv6 nicht mehr verwenden',
    offTitle: 'IPv6 nicht mehr verwenden?',
    offLead:
      'Hearth veröffentlicht die Adresse nicht mehr. Geräte und Besucher ohne anderen Weg verlieren ihre Verbindung, vielleicht auch das Gerät, das du gerade nutzt. Schließe Ports, die du selbst im Router geöffnet hast.',
  },
  relay: {
    title: 'Relay',
    lead: 'Ein kleiner gemieteter Rechner leiht deinem Zuhause seine öffentliche Adresse. Das geht an jedem Anschluss und braucht keinen Port an deinem Router. Deine Daten liegen nicht dort.',
    on: 'Relay einrichten',
    change: 'Neuer Code oder neue Adresse',
    before:
      'Miete den kleinsten Rechner mit Debian 12 oder 13 und einer öffentlichen IPv4-Adresse. Die nächsten Schritte sagen, was dort zu tun ist.',
    replaces:
      'Du bekommst einen neuen Code, und der bisherige gilt nicht mehr. Niemand kommt über das Relay herein, bis du den neuen dort eingegeben hast. Ändere die Adresse nur von zu Hause aus.',
    address: 'IPv4-Adresse des Relays',
    addressHint: 'Sein Anbieter zeigt sie an, zum Beispiel 203.0.113.5.',
    ipv6Address: 'IPv6-Adresse des Relays',
    ipv6AddressHint: 'Nur nötig, wenn dein Zuhause gar kein IPv4 hat. Lass das Feld sonst leer.',
    next: 'Weiter',
    preparing: 'Der Code wird vorbereitet …',
    unsafe: 'Der Server hat einen Schlüssel geschickt, der nicht sicher ist',
    install: 'Installiere Hearth auf dem gemieteten Rechner',
    installHint: 'Kopiere die beiden Pakete dorthin und führe diesen Befehl aus. Docker ist nicht nötig.',
    installLink: 'Wo du sie bekommst',
    firewall: 'Öffne die Ports in der Firewall seines Anbieters',
    ports:
      'UDP 51820 und 51821, TCP 443 sowie TCP 8430 bis 8449. Überspringe das, wenn der Anbieter keine Firewall hat.',
    run: 'Führe diesen Befehl auf dem gemieteten Rechner aus',
    secret:
      'Der Code ist der Schlüssel des Relays. Zeige ihn niemandem. Er wird nur jetzt angezeigt, und du kannst später einen neuen erstellen.',
    waiting: 'Hearth wartet, bis sich das Relay verbindet.',
    joined: 'Das Relay hat sich verbunden.',
    afterwards:
      'Namen in deiner Domain folgen von selbst. Geräte und Freunde, die die eigene Adresse deines Zuhauses nutzen, brauchen einen neuen Code.',
    done: 'Fertig',
    states: {
      NotApproved: 'Wartet auf eine Genehmigung',
      NotJoined: 'Wartet auf die Eingabe seines Codes',
      Connected: 'Verbunden',
      Away: 'Antwortet nicht',
    },
    at: (address) => `Das Relay hat die Adresse ${address}.`,
    check:
      'Prüfe, ob der gemietete Rechner läuft und die Firewall seines Anbieters UDP-Port 51821 erlaubt. Zu Hause funktioniert alles weiter.',
    off: 'Relay entfernen',
    offTitle: 'Das Relay entfernen?',
    offLead:
      'Wenn es keinen anderen Weg in dein Zuhause gibt, funktionieren Geräte unterwegs, Apps und Links im Internet und die Sicherungen von Freunden nicht mehr. Das gilt vielleicht auch für das Gerät, das du gerade nutzt. Zu Hause funktioniert alles weiter.',
    keepAddress: (address) =>
      `Behalte den gemieteten Rechner, bis keiner deiner Namen mehr zu ${address} führt. Wer diese Adresse als Nächstes mietet, bekäme sonst deine Besucher.`,
  },
  tailscale: {
    title: 'Tailscale',
    lead: 'Funktioniert auch dort, wo niemand deinen Router erreicht. Du brauchst ein Konto bei Tailscale oder einen Headscale-Server, und deren Programm auf diesem Rechner.',
    on: 'Tailscale verwenden',
    off: 'Abmelden',
    offTitle: 'Tailscale nicht mehr verwenden?',
    offLead: 'Geräte verlieren ihre Verbindung über Tailscale, vielleicht auch das, das du gerade nutzt.',
    server: 'Headscale-Server',
    serverHint: 'Zum Beispiel https://headscale.example.org. Lass es leer, um Tailscale selbst zu verwenden.',
    save: 'Weiter',
    signIn: 'Anmelden',
    states: {
      NotInstalled: 'Nicht installiert',
      Unknown: 'Antwortet nicht',
      NeedsSignIn: 'Nicht angemeldet',
      NeedsAcceptance: 'Wartet auf Aufnahme',
      Stopped: 'Gestoppt',
      Connecting: 'Verbindet sich',
      Connected: 'Verbunden',
    },
    at: (name) => `In diesem Netzwerk findest du das Dashboard unter http://${name}.`,
    expires: (day) => `Die Anmeldung läuft am ${day} ab.`,
  },
};
