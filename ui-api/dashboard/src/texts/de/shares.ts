import type { Translation } from '../translation';

const PASTE = 'Gib diese Adresse ein:';

export const shares: Translation['shares'] = {
  names: { media: 'Medien', photos: 'Fotos', documents: 'Dokumente' },
  descriptions: {
    media: 'Filme, Serien, Musik und Downloads',
    photos: 'Fotos und eigene Videos',
    documents: 'Dokumente und Scans',
    own: 'Persönliche Dateien',
  },
  title: 'Ordner & Freigaben',
  sentence: (count) =>
    count === 0
      ? 'Noch ist kein Ordner freigegeben.'
      : `${count} Ordner ${count === 1 ? 'ist' : 'sind'} in deinem Netzwerk.`,
  lead: 'Wähle einen Ordner, um zu sehen, wie du ihn auf einem Computer oder Handy öffnest.',
  hosted: {
    sentence: 'Diese Ordner sind für deine Apps.',
    lead: 'Ein gemieteter Server gibt keine Ordner im Netzwerk frei. Öffne ihre Dateien über eine App.',
  },
  columns: { folder: 'Ordner', people: 'Personen', connected: 'Verbunden', state: 'Status' },
  filesOf: (person) => `Dateien von ${person}`,
  partOf: (folder) => `Ein Teil von ${folder}`,
  states: {
    shared: 'Freigegeben',
    private: 'Privat',
    unshared: 'Nicht freigegeben',
    busy: 'Wird aktualisiert',
    missing: 'Wartet auf die Festplatte',
    unavailable: 'Gerade nicht verfügbar',
  },
  usedBy: (count, folder) =>
    count === 0
      ? `Wähle, wer ${folder} öffnen darf.`
      : `${count === 1 ? '1 Person kann' : `${count} Personen können`} ${folder} öffnen.`,
  sharedWithYou: (folder) => `Du kannst ${folder} öffnen.`,
  youMay: { none: '', read: 'Du darfst lesen', write: 'Du darfst lesen und ändern' },
  who: 'Wer ihn lesen und ändern darf',
  may: (person) => `${person} darf`,
  rights: { none: 'Nichts', read: 'Lesen', write: 'Ändern' },
  rightsHint: 'Ein Recht zu entziehen, wirkt sofort. Um ein neues zu nutzen, muss sich ein Gerät neu verbinden.',
  connectedFrom: (devices) => `Gerade verbunden über ${devices}`,
  notConnected: 'Nicht verbunden',
  cannotConnect: {
    disabled: 'Kann sich nicht verbinden: Dieses Konto ist gesperrt',
    notAllowed: 'Kann sich nicht verbinden: Freigegebene Ordner sind für diese Person ausgeschaltet',
    noPassword: 'Hat noch kein Passwort',
    needsSignIn: 'Muss sich hier noch einmal mit dem Passwort anmelden und kann sich dann verbinden',
  },
  noPeople: 'Noch niemand hat ein Konto. Alle öffnen Ordner mit ihrem eigenen Namen und Passwort.',
  addPerson: 'Person einladen',
  changeFailed: 'Die Änderung wurde nicht gespeichert',
  recycleBin: 'Gelöschte Dateien im Papierkorb aufbewahren',
  recycleBinHint:
    'Dateien, die vom Computer oder Handy aus gelöscht werden, bleiben 30 Tage in „#recycle“, oder bis die Festplatte fast voll ist. Alle, die diesen Ordner lesen dürfen, können sie sehen.',
  timeMachine: 'Macs dürfen hier mit Time Machine sichern',
  timeMachineHint: 'Am besten in einem eigenen Ordner.',
  timeMachineSize: 'Größenlimit für Time Machine, in GB',
  timeMachineSizeHint:
    'Hearth schlägt die Hälfte des freien Platzes vor. Ist das Limit erreicht, löschen Macs ihre ältesten Sicherungen. Ohne Angabe dürfen sie die Festplatte füllen.',
  saveTimeMachineSize: 'Limit speichern',
  apps: 'Apps, die ihn nutzen',
  noApps: 'Keine App nutzt ihn. Eine App bittet bei der Installation um einen Ordner.',
  appMay: { Read: (folder) => `Liest ${folder}`, Write: (folder) => `Liest und ändert ${folder}` },
  place: 'Auf dem Server',
  editFolder: 'Details des Ordners',
  editShare: 'Details der Freigabe',
  connect: {
    title: 'Gerät verbinden',
    kind: 'Art des Geräts',
    address: 'die Adresse',
    first: 'Wähle, wer den Ordner lesen oder ändern darf. Dann erscheint hier seine Adresse.',
    devices: {
      mac: { name: 'Mac', open: 'Wähle im Finder „Gehe zu“ und dann „Mit Server verbinden“.', enter: PASTE },
      windows: {
        name: 'Windows',
        open: 'Klicke im Explorer mit der rechten Maustaste auf „Dieser PC“ und wähle „Netzlaufwerk verbinden“.',
        enter: 'Hake „Verbindung mit anderen Anmeldeinformationen herstellen“ an und gib diesen Ordner ein:',
      },
      phone: {
        name: 'Handy',
        open: 'Öffne auf dem iPhone „Dateien“, dann ⋯ und „Mit Server verbinden“. Füge unter Android in einem Dateimanager ein SMB-Netzlaufwerk hinzu.',
        enter: PASTE,
      },
      linux: { name: 'Linux', open: 'Öffne deinen Dateimanager und drücke Strg+L.', enter: PASTE },
    },
    signIn: (name) => `Melde dich als „${name}“ an, mit demselben Passwort wie hier.`,
    signInOthers: 'Jede Person meldet sich mit ihrem eigenen Namen und ihrem Hearth-Passwort an.',
    timeMachine:
      'Öffne für Sicherungen Time Machine in den Systemeinstellungen und füge diesen Ordner als Backup-Volume hinzu.',
    byNumber: (address) => `Wenn das Gerät diesen Namen nicht findet, nimm ${address}`,
  },
  create: {
    title: 'Ordner hinzufügen',
    name: 'Name',
    nameHint: (name) => (name ? `Geräte sehen ihn als „${name}“.` : 'Zum Beispiel Familienpapiere.'),
    nameTaken: 'Ein anderer Ordner hat diesen Namen.',
    nameEmpty:
      'Verwende mindestens einen Buchstaben von A bis Z oder eine Ziffer. Geräte brauchen das für die Adresse.',
    adopt: 'Die Dateien sind schon auf dem Server',
    path: 'Wo sie liegen',
    pathHint: 'Zum Beispiel /mnt/disk/films. Nichts wird verschoben, und die Dateien behalten ihre Besitzer.',
    action: 'Hinzufügen',
    failed: 'Der Ordner wurde nicht hinzugefügt',
  },
  someShared: (count, all) => `${count} von ${all} Ordnern ${count === 1 ? 'ist' : 'sind'} freigegeben.`,
  remove: {
    start: 'Diesen Ordner entfernen',
    effect: 'Niemand kann ihn mehr im Netzwerk öffnen, und er wird nicht mehr gesichert.',
    kept: (path) => `Seine Dateien bleiben auf dem Server, in ${path}.`,
    isUsed: 'Eine App nutzt diesen Ordner. Nimm ihn zuerst aus der Konfiguration dieser App.',
    action: 'Ordner entfernen',
    failed: 'Der Ordner wurde nicht entfernt',
  },
};
