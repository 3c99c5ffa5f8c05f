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
  manual: 'So funktioniert es',
  failed: 'Das hat nicht geklappt',
  devices: {
    add: 'Mein Handy hinzufügen',
    off: 'Schalte zuerst WireGuard ein.',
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
      'Schließe dieses Fenster und versuche es erneut. Wenn es wieder passiert, sollte ein Admin prüfen, ob der Router den Port weiterleitet.',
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
    lead: 'Braucht nirgends ein Konto, aber einen Port an deinem Router.',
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
