export interface FieldWords {
  label: string;
  hint?: string;
  /** What one item of a list is called. */
  item?: string;
  /** The values that can be chosen, and their names. */
  options?: Record<string, string>;
}

const part = { label: 'For which part', hint: 'Empty means the main part.' };

/** The fields of an App, by their path. */
const app: Record<string, FieldWords> = {
  'spec.permissions.internet': {
    label: 'It may use the internet',
    hint: 'Without it the app still works at home, but cannot load anything from outside.',
  },
  'spec.permissions.folders': { label: 'Folders', item: 'Folder', hint: 'It sees none of your files but these.' },
  'spec.permissions.folders.folder': { label: 'Your folder', hint: 'For example media, or media/movies.' },
  'spec.permissions.folders.path': { label: 'Where the app finds it', hint: 'For example /media.' },
  'spec.permissions.folders.access': {
    label: 'What it may do',
    options: { Read: 'Only read', Write: 'Read, change and delete' },
  },
  'spec.permissions.folders.service': part,
  'spec.permissions.ports': { label: 'Ports', item: 'Port', hint: 'For games and the like. Web pages need none.' },
  'spec.permissions.ports.name': { label: 'What it is for', hint: 'One word, for example game.' },
  'spec.permissions.ports.containerPort': { label: 'Port in the app' },
  'spec.permissions.ports.hostPort': { label: 'Port on this server' },
  'spec.permissions.ports.protocol': { label: 'Protocol' },
  'spec.permissions.ports.address': {
    label: 'Addresses of this server',
    options: { All: 'All of them', Lan: 'Only those in your network' },
  },
  'spec.permissions.ports.reach': {
    label: 'Who may connect',
    hint: 'Without a choice, everybody who reaches this server may.',
    options: { Home: 'Only devices at home', Everybody: 'Everybody, also from the internet' },
  },
  'spec.permissions.ports.service': part,
  'spec.permissions.devices': { label: 'Devices', item: 'Device', hint: 'It waits while one of them is unplugged.' },
  'spec.permissions.devices.path': { label: 'Path of the device', hint: 'The graphics chip is /dev/dri.' },
  'spec.permissions.devices.service': part,
  'spec.permissions.apps': { label: 'Other apps it may call', item: 'App' },
  'spec.permissions.capabilities': { label: 'Special rights', item: 'Right' },
  'spec.permissions.capabilities.name': {
    label: 'It may',
    options: {
      NET_ADMIN: 'Manage its network (NET_ADMIN)',
      NET_RAW: 'Send raw packets (NET_RAW)',
      SYS_CHROOT: 'Confine its programs (SYS_CHROOT)',
      SYS_NICE: 'Take priority (SYS_NICE)',
    },
  },
  'spec.permissions.capabilities.service': part,
  'spec.permissions.mail': {
    label: 'It may send mail through your mail server',
    hint: 'It then learns the password of that mail account. You enter the server in the settings.',
  },
  'spec.permissions.hostNetwork': {
    label: 'It shares the network of this server',
    hint: 'It then finds devices at home by itself, but also reaches every other app and its database.',
  },
  'spec.webPort': {
    label: 'Port of its pages',
    hint: 'For devices that do not find its name. If this is empty, Hearth chooses one.',
  },
  'spec.access': { label: 'Who may open it' },
  'spec.access.who': { label: 'Who may open it' },
  'spec.access.people': { label: 'People who may open it' },
  'spec.access.setup': { label: 'Setup' },
  'spec.access.setup.by': { label: 'Who sets it up' },
  'spec.access.setup.done': { label: 'It is set up' },
  'spec.access.publicPaths': {
    label: 'Pages that need no sign-in',
    item: 'Path',
    hint: 'For example /share, with everything below it.',
  },
  'spec.hostNames': {
    label: 'Further addresses',
    item: 'Address',
    hint: 'For example films.home.arpa. Your router must lead them to this server.',
  },
  'spec.healthDeadlineSeconds': {
    label: 'Seconds it may take to start',
    hint: 'After this, Hearth reports a problem.',
  },
  'spec.migrationDeadlineSeconds': {
    label: 'Seconds an update may take to convert its data',
    hint: 'After this, Hearth puts the earlier version back.',
  },
  'spec.updates': { label: 'Automatic updates' },
  'spec.updates.policy': { label: 'Automatic updates' },
  'spec.updates.window.start': { label: 'Updates not before' },
  'spec.updates.window.end': { label: 'Updates not after' },
  'spec.data': { label: 'Its data in an update' },
  'spec.imagePullSecrets': { label: 'Private downloads' },
  'spec.dataPolicy': {
    label: 'When you remove the app',
    options: { Retain: 'Keep its data', Delete: 'Delete its data' },
  },
  'spec.driftPolicy': {
    label: 'When something else changes it',
    options: { Enforce: 'Put it back', Report: 'Only tell me' },
  },
};

export const form = {
  add: 'Add',
  remove: 'Remove',
  item: (name: string, number: number) => `${name} ${number}`,
  choose: 'Choose one',
  automatic: 'Automatic',
  required: 'Required',
  onlyAsText: (name: string) => `${name} can be changed as text.`,
  app,
};
