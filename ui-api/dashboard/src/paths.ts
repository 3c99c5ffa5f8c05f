/** The only place where addresses of pages are written. */

import type { FilePlace, TextPlace } from './api/files';
import type { Metadata } from './api/resources';
import { isMember } from './api/role';

type Name = Pick<Metadata, 'name' | 'namespace'>;
export type AppTab =
  | 'overview'
  | 'status'
  | 'logs'
  | 'terminal'
  | 'schedules'
  | 'files'
  | 'usage'
  | 'updates'
  | 'changes'
  | 'configuration';

const encode = encodeURIComponent;

/** The share `app:NAMESPACE:NAME` opens on the page of its app. */
function topOf(share: string): string {
  const [, namespace, name] = share.split(':');
  return namespace && name ? `/apps/${encode(namespace)}/${encode(name)}/files` : `/files/${encode(share)}`;
}

export const paths = {
  home: '/',
  store: '/store',
  updates: '/updates',
  files: '/files',
  links: '/links',
  phoneBackup: '/phone-backup',
  shares: '/shares',
  backups: '/backups',
  newBackupTarget: '/backups?add=true',
  restoreChecklist: '/restore-checklist',
  disks: '/disks',
  addresses: '/names',
  reach: '/names?reach=true',
  remote: '/remote',
  phone: '/phone',
  users: '/people',
  activity: '/activity',
  drift: '/drift',
  open: '/open',
  health: '/health',
  usage: '/usage',
  notifications: '/notifications',
  account: '/account',
  settings: '/settings',
  machines: '/settings/machines',
  newMachine: '/settings/machines?add=true',
  git: '/settings/git',
  advanced: '/advanced',
  machine: '/advanced/machine',
  tokens: '/advanced/access',
  ownBackup: '/advanced/backup',
  support: '/advanced/support',
  /** A page of the manual, such as `apps/updates`. It is no route, so its links open a new tab. */
  manual: (page = 'index') => `/manual/${page}.html`,
  manualHeadings: '/manual/headings.json',
  app: ({ namespace = 'household', name }: Name, tab: AppTab = 'overview') =>
    `/apps/${encode(namespace)}/${encode(name)}${tab === 'overview' ? '' : `/${tab}`}`,
  /** Opens a page with one of its controls focused. See `components/focus-target.tsx`. */
  focused: (page: string, control: string) => `${page}?focus=${control}`,
  /** The page of an app in the Store. */
  package: (name: string) => `/store/${encode(name)}`,
  share: ({ namespace = 'household', name }: Name) => `/shares/${encode(namespace)}/${encode(name)}`,
  /** A folder in Files. The slash keeps the router from reading a name such as `1.50` as a number. */
  folder: ({ share, path, trash }: FilePlace) =>
    `${topOf(share)}${path || trash ? `?path=${encode(`/${path}`)}` : ''}${trash ? '&trash=true' : ''}`,
  /** A file in the viewer, over its own folder or the one in which a search has found it. */
  file: ({ share, path, trash }: FilePlace, folder = path.split('/').slice(0, -1).join('/')) =>
    `${topOf(share)}?path=${encode(`/${folder}`)}${trash ? '&trash=true' : ''}&open=${encode(`/${path}`)}`,
  /** The editor for a text file of an app. */
  text: ({ share, path, value }: TextPlace) =>
    `${topOf(share)}?${value ? `value=${encode(value)}` : `edit=${encode(`/${path}`)}`}`,
  /** Usage or Disks, for one of several machines. */
  ofMachine: (page: string, machine?: string) => (machine ? `${page}?machine=${encode(machine)}` : page),
  /** Continues the set-up of a target. */
  addedBackupTarget: (target: string) => `/backups?added=${encode(target)}`,
  backupKey: (target: string) => `/backups/${encode(target)}/key`,
  diskKey: (disk: string) => `/disks/${encode(disk)}/key`,
  /** The backups on a target, or only those of one item, such as `app/immich`. */
  restore: (target: string, item?: string, path?: string) =>
    `/backups/${encode(target)}/restore${item ? `?item=${encode(item)}` : ''}${path ? `&path=${encode(path)}` : ''}`,
  user: (name: string) => `/people/${encode(name)}`,
  kind: (plural: string) => `/advanced/${plural}`,
  object: (plural: string, { namespace = '-', name }: Name) =>
    `/advanced/${plural}/${encode(namespace)}/${encode(name)}`,
};

const FOR_ADMINS = [paths.health, paths.usage, paths.advanced, paths.users, paths.backups, paths.disks, paths.settings];

export function canVisit(path: string): boolean {
  return !isMember() || !FOR_ADMINS.some((place) => path.startsWith(place));
}
