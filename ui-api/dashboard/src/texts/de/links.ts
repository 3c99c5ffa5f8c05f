import type { Translation } from '../translation';

export const links: Translation['links'] = {
  title: (name: string) => `Link zu ${name} senden`,
  gather: {
    about:
      'Die Auswahl wird hier in einen neuen Ordner kopiert, und der Link führt zu diesem Ordner. Die Originale bleiben, wo sie sind.',
    name: 'Gesendet',
    button: 'Kopieren und weiter',
  },
  cannotGather:
    'Um mehrere Einträge zu senden, kopiert Hearth sie in einen neuen Ordner, aber du darfst hier nur lesen. Sende sie einzeln oder sende ihren Ordner.',
  purpose: 'Wofür der Link ist',
  Download: 'Ansehen und herunterladen',
  Upload: 'Hochladen',
  aboutFile: 'Alle, die den Link haben, können diese Datei herunterladen. Sie brauchen kein Konto.',
  aboutFolder:
    'Alle, die den Link haben, können alles in diesem Ordner herunterladen, auch was später dazukommt. Sie brauchen kein Konto.',
  aboutUpload:
    'Alle, die den Link haben, können diesem Ordner Dateien hinzufügen. Sie sehen nichts darin und ersetzen nichts.',
  lifetime: 'Gültig für',
  forever: 'Ohne Enddatum',
  maxSize: 'Uploads insgesamt höchstens',
  password: 'Passwort (optional)',
  passwordHint: 'Mindestens 8 Zeichen. Gib es auf einem anderen Weg weiter als den Link.',
  create: 'Link erstellen',
  createFailed: 'Der Link konnte nicht erstellt werden',
  notAllowed:
    'Du darfst keine Links zu diesem Ordner senden. Ein Admin kann das bei der Freigabe des Ordners erlauben.',
  needsAccount: 'Ein Link gehört einer Person. Melde dich mit deinem eigenen Konto an, um einen zu erstellen.',
  atHome: 'Links funktionieren nur für Personen in deinem Heimnetz.',
  askAdmin: 'Ein Admin kann sie im Internet erlauben.',
  allowInternet: 'Links im Internet erlauben',
  onInternet: 'Links funktionieren auch im Internet.',
  shownOnce: 'Kopiere den Link jetzt. Hearth speichert ihn nicht und kann ihn nicht noch einmal zeigen.',
  theLink: 'den Link',
  code: 'Der Link als Code für die Kamera eines Handys',
  send: 'Senden',
  done: 'Fertig',
  empty: 'Noch keine Links',
  emptyHint: 'Wähle eine Datei oder einen Ordner aus und sende jemandem ohne Konto einen Link.',
  item: 'Datei oder Ordner',
  of: (name: string) => `Link von ${name}`,
  withPassword: 'Mit Passwort',
  received: (used: string, most: string) => `${used} von ${most} empfangen`,
  visits: 'Besuche',
  ends: 'Endet',
  expired: 'Abgelaufen',
  revoke: 'Widerrufen',
  revokeAction: (name: string) => `Link zu ${name} widerrufen`,
  revokeText: 'Er funktioniert sofort nicht mehr, auch nicht für laufende Übertragungen. Die Dateien bleiben.',
  mayLink: 'Darf Links an Personen ohne Konto senden',
  label: 'Links zu Dateien',
  theLinks: 'die Seite für Links',
  warning:
    'Alle im Internet, die einen Link haben, können ihn dann benutzen, auch die schon bestehenden Links. Sie bekommen einen eigenen Namen in deiner Domain, unter dem nichts anderes antwortet.',
};
