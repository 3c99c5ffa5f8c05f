export interface FieldWords {
  label: string;
  hint?: string;
  /** What one item of a list is called. */
  item?: string;
  /** The values that can be chosen, and their names. */
  options?: Record<string, string>;
}

const part = { label: 'Service', hint: 'Leave empty for the main service.' };

/** The fields of an App, by their path. */
const app: Record<string, FieldWords> = {
  'spec.permissions.internet': {
    label: 'Allow internet access',
    hint: 'When this is off, you can still open the app on your local network, but the app can’t connect to the internet.',
  },
  'spec.permissions.folders': {
    label: 'Folders',
    item: 'Folder',
    hint: 'The app can only access the folders listed here.',
  },
  'spec.permissions.folders.folder': { label: 'Shared folder', hint: 'For example media, or media/movies.' },
  'spec.permissions.folders.path': { label: 'Path in the container', hint: 'For example /media.' },
  'spec.permissions.folders.access': {
    label: 'Access level',
    options: { Read: 'Read-only', Write: 'Read, write and delete' },
  },
  'spec.permissions.folders.service': part,
  'spec.permissions.ports': {
    label: 'Ports',
    item: 'Port',
    hint: 'For game servers and similar services. A web UI doesn’t need a published port.',
  },
  'spec.permissions.ports.name': { label: 'Port name', hint: 'A single word, such as “game”.' },
  'spec.permissions.ports.containerPort': { label: 'Container port' },
  'spec.permissions.ports.hostPort': { label: 'Host port' },
  'spec.permissions.ports.protocol': { label: 'Protocol' },
  'spec.permissions.ports.address': {
    label: 'Listen on',
    options: { All: 'All IP addresses', Lan: 'LAN addresses only' },
  },
  'spec.permissions.ports.reach': {
    label: 'Allow connections from',
    hint: 'By default, only devices on your local network can connect.',
    options: { Home: 'Local network only', Everybody: 'Anywhere (open to the internet)' },
  },
  'spec.permissions.ports.service': part,
  'spec.permissions.devices': {
    label: 'Devices',
    item: 'Device',
    hint: 'The app restarts when a device is plugged in again.',
  },
  'spec.permissions.devices.path': { label: 'Device path', hint: 'For the GPU, use /dev/dri.' },
  'spec.permissions.devices.service': part,
  'spec.permissions.devices.optional': {
    label: 'While unplugged',
    hint: 'Automatic follows the app’s package. Without a package, the app stops.',
    options: { true: 'Run without the device', false: 'Stop the app' },
  },
  'spec.permissions.apps': { label: 'Access to other apps', item: 'App' },
  'spec.permissions.capabilities': { label: 'Linux capabilities', item: 'Capability' },
  'spec.permissions.capabilities.name': {
    label: 'Allow the app to',
    options: {
      NET_ADMIN: 'Manage its network (NET_ADMIN)',
      NET_RAW: 'Send raw packets (NET_RAW)',
      SYS_CHROOT: 'Use chroot (SYS_CHROOT)',
      SYS_NICE: 'Raise process priority (SYS_NICE)',
    },
  },
  'spec.permissions.capabilities.service': part,
  'spec.permissions.mail': {
    label: 'Allow sending email through your SMTP server',
    hint: 'The app receives the SMTP account’s password. Set up the SMTP server in Settings.',
  },
  'spec.permissions.lan': {
    label: 'Allow local network access',
    hint: 'Lets the app connect to your router, NAS, cameras and other devices, and to this server’s own services.',
  },
  'spec.permissions.hostNetwork': {
    label: 'Use the host network',
    hint: 'Lets the app discover devices on your local network, but also lets it reach every other app and its database.',
  },
  'spec.webPort': {
    label: 'Web UI host port',
    hint: 'For devices that can’t resolve the app’s hostname. Leave empty to assign a port automatically.',
  },
  'spec.access': { label: 'Who can access' },
  'spec.access.who': { label: 'Who can access' },
  'spec.access.people': { label: 'Users with access' },
  'spec.access.setup': { label: 'Setup' },
  'spec.access.setup.by': { label: 'Setup assigned to' },
  'spec.access.setup.done': { label: 'Setup complete' },
  'spec.access.publicPaths': {
    label: 'Paths that don’t require sign-in',
    item: 'Path',
    hint: 'For example, /share. Subpaths are included.',
  },
  'spec.hostNames': {
    label: 'Additional hostnames',
    item: 'Hostname',
    hint: 'For example, movies.home.arpa. Your router’s DNS must resolve each hostname to this server.',
  },
  'spec.mainPort': { label: 'Web UI port', hint: 'The port that the app listens on inside its container.' },
  'spec.healthDeadlineSeconds': {
    label: 'Startup timeout (seconds)',
    hint: 'Hearth reports an issue if the app takes longer to start.',
  },
  'spec.migrationDeadlineSeconds': {
    label: 'Migration timeout (seconds)',
    hint: 'Hearth rolls back an update if its data migration takes longer.',
  },
  'spec.updates': { label: 'Automatic updates' },
  'spec.updates.policy': { label: 'Automatic updates' },
  'spec.updates.minimumAgeDays': { label: 'Waiting period (days)' },
  'spec.updates.tryOnCopy': { label: 'Test updates on a copy first' },
  'spec.updates.window.start': { label: 'Update window start' },
  'spec.updates.window.end': { label: 'Update window end' },
  'spec.data': { label: 'Data during updates' },
  'spec.imagePullSecrets': { label: 'Registry credentials' },
  'spec.backup.mode': {
    label: 'Backup mode',
    hint: 'Freezing avoids a restart, but the backup lacks anything that the app saves only when it shuts down.',
    options: { Stop: 'Stop the app', Freeze: 'Freeze the app (no restart)' },
  },
  'spec.dataPolicy': {
    label: 'When the app is removed',
    options: { Retain: 'Keep app data', Delete: 'Delete app data' },
  },
  'spec.driftPolicy': {
    label: 'When the app is changed outside Hearth (drift)',
    options: { Enforce: 'Revert automatically', Report: 'Report only' },
  },
};

export const form = {
  add: 'Add',
  remove: 'Remove',
  item: (name: string, number: number) => `${name} ${number}`,
  choose: 'Select…',
  automatic: 'Automatic',
  required: 'Required',
  onlyAsText: (name: string) => `Edit “${name}” in the YAML view.`,
  app,
};
