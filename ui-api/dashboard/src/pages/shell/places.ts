/** The places of the dashboard, for the rail, the bar of phones and the search. */
import {
  ArchiveRestore,
  ChartLine,
  CircleArrowUp,
  Folder,
  Globe,
  HardDrive,
  HeartPulse,
  House,
  type LucideIcon,
  ScrollText,
  Settings,
  Store,
  Users,
  Wrench,
} from 'lucide-react';
import { isHosted } from '../../api/sign-in';
import { paths } from '../../paths';
import { t } from '../../texts/texts';

export interface Place {
  path: string;
  title: string;
  Icon: LucideIcon;
}

export const HOME: Place = { path: paths.home, title: t.shell.home, Icon: House };
export const STORE: Place = { path: paths.store, title: t.shell.store, Icon: Store };
export const UPDATES: Place = { path: paths.updates, title: t.update.page.title, Icon: CircleArrowUp };
export const SHARES: Place = { path: paths.shares, title: t.shares.title, Icon: Folder };
/** A rented server has no Shares, so it only lists the folders of its apps. */
export const FILES: Place = isHosted() ? SHARES : { path: paths.files, title: t.files.title, Icon: Folder };
export const BACKUPS: Place = { path: paths.backups, title: t.backups.title, Icon: ArchiveRestore };
export const DISKS: Place = { path: paths.disks, title: t.storage.title, Icon: HardDrive };
export const HEALTH: Place = { path: paths.health, title: t.shell.health, Icon: HeartPulse };
export const USAGE: Place = { path: paths.usage, title: t.usage.title, Icon: ChartLine };
export const PEOPLE: Place = { path: paths.people, title: t.people.title, Icon: Users };
export const ADDRESSES: Place = { path: paths.addresses, title: t.shell.addresses, Icon: Globe };
export const ACTIVITY: Place = { path: paths.activity, title: t.shell.activity, Icon: ScrollText };
export const SETTINGS: Place = { path: paths.settings, title: t.settings.title, Icon: Settings };
export const ADVANCED: Place = { path: paths.advanced, title: t.shell.advanced, Icon: Wrench };

export const PLACES = [
  HOME,
  STORE,
  UPDATES,
  FILES,
  PEOPLE,
  ADDRESSES,
  DISKS,
  BACKUPS,
  ACTIVITY,
  USAGE,
  HEALTH,
  SETTINGS,
];
