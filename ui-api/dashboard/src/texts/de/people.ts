import type { Translation } from '../translation';
import { inWords } from './numbers';

export const people: Translation['people'] = {
  title: 'Personen',
  sentence: (count) =>
    ['Noch niemand hat ein Konto.', 'Eine Person hat ein Konto.'][count] ??
    `${inWords(count)} Personen haben ein Konto.`,
  lead: 'Jede Person hat ihr eigenes Passwort, ihren eigenen Ordner und ihre eigenen Apps.',
  columns: { name: 'Name', role: 'Rolle', lastSignIn: 'Letzte Anmeldung', state: 'Status' },
  never: 'Nie',
  roles: { Member: 'Mitglied', Admin: 'Admin' },
  roleHints: {
    Member: 'Nutzt, was freigegeben wurde, und installiert Apps für sich selbst.',
    Admin: 'Verwaltet alle Apps, Ordner und Personen.',
  },
  states: {
    active: { label: 'Aktiv', sentence: (name) => `${name} kann sich anmelden.` },
    invited: { label: 'Eingeladen', sentence: (name) => `${name} ist eingeladen.` },
    needsLink: { label: 'Braucht neuen Link', sentence: (name) => `${name} braucht einen neuen Link, um beizutreten.` },
    disabled: { label: 'Gesperrt', sentence: (name) => `${name} kann sich nicht anmelden.` },
    changing: { label: 'Wird aktualisiert', sentence: (name) => `Das Konto von ${name} wird aktualisiert.` },
    paused: {
      label: 'Pausiert',
      sentence: (name) => `Änderungen für ${name} warten, bis die Reparaturen fortgesetzt werden.`,
    },
    needsYou: { label: 'Braucht dich', sentence: (name) => `Das Konto von ${name} braucht dich.` },
    removing: { label: 'Wird entfernt', sentence: (name) => `${name} wird entfernt.` },
  },
  signsInAs: (name) => `Meldet sich als ${name} an.`,
  notFound: (name) => `Hier heißt niemand ${name}.`,
  changeFailed: 'Die Änderung wurde nicht gespeichert',
  account: 'Konto',
  password: 'Passwort',
  hasPassword: 'Gewählt',
  noPassword: 'Noch nicht gewählt',
  passwordHint: 'Wenn die Person es vergisst, schicke ihr einen neuen Link, damit sie ein anderes wählen kann.',
  newLink: 'Neuen Link erstellen',
  ownApps: 'Eigene Apps',
  noApps: 'Keine',
  connections: 'Erlaubte Verbindungen',
  allow: { Files: 'Freigegebene Ordner', SSH: 'SSH' },
  allowHints: {
    Files: 'Vom Finder, Explorer oder Handy aus, mit demselben Passwort.',
    SSH: 'Eine Befehlszeile auf dem Server. Damit lässt sich der Server übernehmen. Erlaube es deshalb nur Personen, denen du voll vertraust.',
  },
  folders: 'Ordner',
  foldersHint: 'Die Person hat außerdem einen eigenen Ordner.',
  disable: 'Sperren',
  enable: 'Entsperren',
  leaving: 'Zugang beenden',
  disableHint:
    'Beim Sperren wird die Person überall abgemeldet. Ihre Apps, ihre Dateien und ihr Passwort bleiben, und du kannst es rückgängig machen.',
  lastAdmin: 'Das ist der einzige Admin, der sich anmelden kann. Mach zuerst jemand anderen zum Admin.',
  yourself: 'Das bist du. Nur ein anderer Admin kann deine Rolle ändern oder deinen Zugang beenden.',
  invite: {
    title: 'Person einladen',
    nameHint: 'Der Vorname genügt.',
    accountName: 'Meldet sich an als',
    accountNameHint: 'Kleinbuchstaben von a bis z, Ziffern und Bindestriche.',
    nameTaken: 'Mit diesem Namen meldet sich schon jemand an. Wähle einen anderen.',
    nameOnMachine: 'Auf dem Server gibt es schon ein Konto mit diesem Namen. Wähle einen anderen.',
    samePerson: 'Das ist dieselbe Person',
    samePersonHint:
      'Hearth hat dieses Konto früher erstellt. Die Person bekommt es mit Passwort, Dateien und Apps zurück.',
    folders: 'Ordner, die die Person lesen und ändern darf',
    action: 'Link erstellen',
    failed: 'Die Einladung wurde nicht abgeschlossen',
    slow: 'Das Konto ist noch nicht bereit. Auf der Seite dieser Person steht, warum.',
    send: (name) => `Schicke diesen Link an ${name}`,
    explanation:
      'Die Person öffnet ihn in deinem Netzwerk zu Hause und wählt ein Passwort. Das können alle, die den Link haben, aber nur einmal.',
    link: 'den Link',
    code: 'Code, der den Link auf einem Handy öffnet',
    byAddress: 'Wenn ihr Gerät diesen Namen nicht findet, schicke den Link mit der Nummer.',
    linkByAddress: 'den Link mit der Nummer',
    validUntil: (time) => `Der Link gilt bis ${time}.`,
    done: 'Fertig',
  },
  remove: {
    open: 'Entfernen',
    title: (name) => `${name} entfernen?`,
    action: (name) => `${name} entfernen`,
    account:
      'Das Konto der Person und ihr Zugang zu allen Ordnern und Apps enden jetzt. Das lässt sich nicht rückgängig machen.',
    folder:
      'Ihr eigener Ordner verschwindet aus „Dateien & Freigaben“, auch für dich. Kopiere vorher, was sie mitnehmen möchte.',
    apps: (names) => `Ihre Apps werden entfernt: ${names}. Die Daten bleiben auf dem Server.`,
    files: 'Ihre Dateien bleiben auf dem Server, in:',
    nothingCreated: 'Hearth hat für die Person kein Konto erstellt. Auf dem Server ändert sich also nichts.',
    keep: 'Konto behalten',
    done: (name) => `${name} wurde entfernt.`,
  },
};
