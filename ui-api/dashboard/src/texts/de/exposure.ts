import type { Translation } from '../translation';

export const exposure: Translation['exposure'] = {
  title: 'Im Internet',
  lead: 'Jede App stellst du auf ihrer eigenen Seite ins Internet. Freigegebene Ordner kommen nie dorthin.',
  dashboard: 'Dieses Dashboard',
  no: 'Nein',
  notYet: 'Noch nicht',
  expose: 'Ins Internet stellen',
  withdraw: 'Aus dem Internet nehmen',
  question: (name) => `${name} ins Internet stellen?`,
  theDashboard: 'Das Dashboard',
  warnings: {
    app: 'Die ganze Welt kann die App erreichen und angreifen. Halte sie aktuell und ersetze jedes mitgelieferte Passwort.',
    open: 'Hearth verlangt keine Anmeldung. Nur die eigenen Passwörter der App schützen also ihre Daten.',
    signIn:
      'Besucher melden sich zuerst bei Hearth an. Sie brauchen einen Passkey oder einen zweiten Faktor, den sie zu Hause einrichten.',
    dashboard:
      'Die ganze Welt kann das Dashboard erreichen, das den gesamten Server steuert. Zum Anmelden braucht man einen Passkey oder einen zweiten Faktor.',
    alternative: 'Wenn nur dein Haushalt das braucht, ist der Fernzugriff über ein privates Netzwerk sicherer.',
  },
  phones: (choice, url) =>
    `Handys, die ohne „${choice}“ hinzugefügt wurden, kommen dort als Besucher an. Wenn es das Dashboard ist oder die Anmeldung von Hearth nutzt, gilt das auch für den Namen des Dashboards. Öffne auf ihnen ${url}, oder füge sie neu hinzu.`,
  yes: 'Ja, ins Internet stellen',
  cancel: 'Zu Hause lassen',
  needsDomain: 'Dafür brauchst du eine eigene Domain. Du richtest sie unter „Adressen“ ein.',
  needsSetup: 'Bestätige zuerst die Einrichtung.',
  needsApproval: 'Wartet auf eine Genehmigung auf der Startseite.',
  check: 'Probiere es dann auf einem Handy ohne WLAN aus. Deine anderen Apps dürfen sich dort nicht öffnen.',
  failed: 'Das hat nicht geklappt',
  changed: 'hat geändert, ob die App im Internet steht',
  hosted: {
    lead: 'Das ist ein gemieteter Server. Apps öffnen sich nach der Anmeldung bei Hearth unter ihren Namen in deiner Domain.',
    no: 'Nur nach Anmeldung bei Hearth',
    alternative: 'Du brauchst das nur für Handy-Apps und für Besucher ohne Konto.',
    cancel: 'Anmeldung behalten',
  },
  signedIn: (name) => `Hallo, ${name}.`,
  atHomeOnly:
    'Du bist angemeldet und kannst deine Apps über ihre Adressen öffnen. Das Dashboard öffnet sich nur zu Hause.',
};
