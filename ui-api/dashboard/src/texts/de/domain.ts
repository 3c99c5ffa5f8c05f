import type { Translation } from '../translation';

export const domain: Translation['domain'] = {
  title: 'Deine eigene Domain',
  lead: 'Mit einer Domain bekommt jede App eine sichere Adresse, der alle Handys und Fernseher vertrauen. Dadurch wird nichts zum Internet geöffnet.',
  add: 'Domain verwenden',
  manual: 'So bekommst du eine',
  name: 'Domain',
  nameHint: 'Zum Beispiel home.example.org. Apps bekommen Namen darin, etwa photos.home.example.org.',
  provider: 'Wer ihre DNS-Einträge verwaltet',
  providers: {
    desec: 'deSEC (auch kostenlose Namen in dedyn.io)',
    duckdns: 'Duck DNS (kostenlose Namen in duckdns.org)',
    cloudflare: 'Cloudflare',
    rfc2136: 'Dein eigener Nameserver (RFC 2136)',
  },
  token: 'Token',
  tokenHints: {
    desec: 'Erstelle eines unter „Token Management“.',
    duckdns: 'Es steht oben auf deiner Seite bei Duck DNS.',
    cloudflare: 'Erstelle eines aus der Vorlage „Edit zone DNS“, nur für diese Zone.',
    rfc2136: 'Das Geheimnis des TSIG-Schlüssels, für hmac-sha256.',
  },
  server: 'Nameserver, der Änderungen annimmt',
  keyName: 'Name des Schlüssels',
  terms:
    'Let’s Encrypt stellt das Zertifikat aus und veröffentlicht den Namen der Domain. Wenn du fortfährst, akzeptierst du die Bedingungen von Let’s Encrypt.',
  save: 'Speichern',
  change: 'Token erneut eingeben',
  again: 'Erneut prüfen',
  replace: 'Eintrag ersetzen',
  remove: 'Entfernen',
  removeTitle: (name) => `${name} nicht mehr verwenden?`,
  removeLead:
    'Ihre Adressen funktionieren dann nicht mehr, und einige Apps starten neu. Der Eintrag bleibt bei deinem Anbieter, bis du ihn dort löschst.',
  failed: 'Das hat nicht geklappt',
  checks: {
    Record: 'Name',
    Certificate: 'Zertifikat',
    Reachability: 'Zu Hause',
    RemoteRecord: 'Name für unterwegs',
    PublicRecord: 'Im Internet',
  },
  expected: (text) => `Erwartet: ${text}`,
  results: { Passed: 'Funktioniert', Pending: 'In Arbeit', Failed: 'Braucht dich', Unknown: 'Nicht bekannt' },
  see: 'Sieh nach, was gefunden wurde und was zu tun ist.',
};
