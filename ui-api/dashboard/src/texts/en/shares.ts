const PASTE = 'Enter this address:';

export const shares = {
  names: { media: 'Media', photos: 'Photos', documents: 'Documents' },
  /** The descriptions that the standard folders have until somebody changes them. */
  descriptions: {
    media: 'Movies, series, music and downloads',
    photos: 'Photos and home videos',
    documents: 'Documents and scans',
    own: 'Personal files',
  },
  title: 'Folders & sharing',
  sentence: (count: number) =>
    count === 0
      ? 'No folder is shared yet.'
      : `${count === 1 ? '1 folder is' : `${count} folders are`} on your network.`,
  someShared: (count: number, all: number) => `${count} of ${all} folders ${count === 1 ? 'is' : 'are'} shared.`,
  lead: 'Choose a folder to see how to open it on a computer or a phone.',
  hosted: {
    sentence: 'These folders are for your apps.',
    lead: 'A rented server shares none on a network. Open their files through an app.',
  },
  columns: { folder: 'Folder', people: 'People', connected: 'Connected', state: 'State' },
  filesOf: (person: string) => `${person}’s files`,
  partOf: (folder: string) => `A part of ${folder}`,
  states: {
    shared: 'Shared',
    private: 'Private',
    unshared: 'Not shared',
    busy: 'Being updated',
    missing: 'Waiting for its disk',
    unavailable: 'Not available right now',
  },
  usedBy: (count: number, folder: string) =>
    count === 0
      ? `Choose who may open ${folder}.`
      : `${count === 1 ? '1 person' : `${count} people`} can open ${folder}.`,
  sharedWithYou: (folder: string) => `You can open ${folder}.`,
  youMay: { none: '', read: 'You may read', write: 'You may read and change' },
  who: 'Who may read and change it',
  may: (person: string) => `${person} may`,
  rights: { none: 'None', read: 'Read', write: 'Change' },
  rightsHint: 'Taking a right away works at once. To use a new one, a device has to connect again.',
  connectedFrom: (devices: string) => `Connected now from ${devices}`,
  notConnected: 'Not connected',
  cannotConnect: {
    disabled: 'Cannot connect: this account is switched off',
    notAllowed: 'Cannot connect: shared folders are switched off for this person',
    noPassword: 'Has no password yet',
    needsSignIn: 'Can connect after signing in here with the password once more',
  },
  noPeople: 'Nobody has an account yet. Everybody opens folders with their own name and password.',
  addPerson: 'Invite a person',
  changeFailed: 'The change was not saved',
  recycleBin: 'Keep deleted files in a recycle bin',
  recycleBinHint:
    'Files deleted from a computer or a phone stay in “#recycle” for 30 days, or until the disk is nearly full. Everybody who may read this folder can see them.',
  timeMachine: 'Let Macs back up here with Time Machine',
  timeMachineHint: 'Best in a folder of its own.',
  timeMachineSize: 'Size limit for Time Machine, in GB',
  timeMachineSizeHint:
    'Hearth proposes half of the free space. At the limit, Macs delete their oldest backups. Leave it empty to let them fill the disk.',
  saveTimeMachineSize: 'Save the limit',
  apps: 'Apps that use it',
  noApps: 'No app uses it. An app asks for a folder when it is installed.',
  appMay: { Read: (folder: string) => `Reads ${folder}`, Write: (folder: string) => `Reads and changes ${folder}` },
  place: 'On the server',
  editFolder: 'Details of the folder',
  editShare: 'Details of the share',
  connect: {
    title: 'Connect a device',
    kind: 'Kind of device',
    address: 'the address',
    first: 'Choose who may read or change it. Its address then appears here.',
    devices: {
      mac: { name: 'Mac', open: 'In Finder, choose Go, then Connect to Server.', enter: PASTE },
      windows: {
        name: 'Windows',
        open: 'In File Explorer, right-click This PC and choose Map network drive.',
        enter: 'Tick “Connect using different credentials” and enter this folder:',
      },
      phone: {
        name: 'Phone',
        open: 'On an iPhone, open Files, then ⋯ and Connect to Server. On Android, add an SMB network drive in a file manager.',
        enter: PASTE,
      },
      linux: { name: 'Linux', open: 'Open your file manager and press Ctrl+L.', enter: PASTE },
    },
    signIn: (name: string) => `Sign in as “${name}” with the password you use here.`,
    signInOthers: 'Each person signs in with their own name and their Hearth password.',
    timeMachine: 'For backups, open Time Machine in System Settings and add this folder as a backup disk.',
    byNumber: (address: string) => `If the device does not find that name, use ${address}`,
  },
  remove: {
    start: 'Remove this folder',
    effect: 'Nobody can open it on the network any more, and it is no longer backed up.',
    kept: (path: string) => `Its files stay on the server, in ${path}.`,
    isUsed: 'An app uses this folder. Take it away in the configuration of that app first.',
    action: 'Remove the folder',
    failed: 'The folder was not removed',
  },
  create: {
    title: 'Add a folder',
    name: 'Name',
    nameHint: (name: string) => (name ? `Devices see it as “${name}”.` : 'For example, Family papers.'),
    nameTaken: 'Another folder has this name.',
    nameEmpty: 'Include a letter from A to Z or a digit. Devices need one for the address.',
    adopt: 'The files are already on the server',
    path: 'Where they are',
    pathHint: 'For example, /mnt/disk/films. Nothing is moved, and the files keep their owners.',
    action: 'Add',
    failed: 'The folder was not added',
  },
};
