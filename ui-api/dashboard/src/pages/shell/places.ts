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
  Store,
  Users,
  Wrench,
} from 'lucide-react';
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
export const BACKUPS: Place = { path: paths.backups, title: t.backups.title, Icon: ArchiveRestore };
export const DISKS: Place = { path: paths.disks, title: t.storage.title, Icon: HardDrive };
export const HEALTH: Place = { path: paths.health, title: t.shell.health, Icon: HeartPulse };
export const USAGE: Place = { path: paths.usage, title: t.usage.title, Icon: ChartLine };
export const PEOPLE: Place = { path: paths.people, title: t.people.title, Icon: Users };
export const ADDRESSES: Place = { path: paths.addresses, title: t.shell.addresses, Icon: Globe };
export const ACTIVITY: Place = { path: paths.activity, title: t.shell.activity, Icon: ScrollText };
export const ADVANCED: Place = { path: paths.advanced, title: t.shell.advanced, Icon: Wrench };

export const PLACES = [HOME, STORE, UPDATES, SHARES, PEOPLE, ADDRESSES, DISKS, BACKUPS, ACTIVITY, USAGE, HEALTH];
