/** The pages and controls that an issue's advice refers to. */
import {
  Bell,
  ChartLine,
  Download,
  FileText,
  GitBranch,
  Globe,
  HardDrive,
  History,
  KeyRound,
  type LucideIcon,
  Power,
  Server,
  Settings2,
  Store,
  Timer,
} from 'lucide-react';
import { isBackupKind } from '../api/backup-targets';
import type { Issue } from '../api/overview';
import { fieldName } from '../lib/field-name';
import { canVisit, paths } from '../paths';
import { t } from '../texts/texts';
import { findDisk, isAboutMachines, isAboutSafety, isAboutSettings, isAboutUpdates } from './issue-words';

export interface IssuePlace {
  href: string;
  label: string;
  /** What the user can do there. */
  effect: string;
  Icon: LucideIcon;
}

const texts = t.remedies.places;

/** For each page, the reasons and checks whose advice names it. */
const NAMED_BY = {
  network: /^(DnsRecordWrong|CertificateFailed|DomainUnreachable|ExposureBlocked)$/,
  remote: /^(RemoteAccessBlocked|RelayAway|TailscaleNeedsSignIn|DeviceNotPaired)$/,
  disks: /^(Nas|Mirror|Disk(Unusable|Locked|Key|Check)|FileSystemDamaged|EraseFailed|drive|pool|data-disk|scrub)/,
  backups:
    /^(Backup|Restore|ReplacedFiles|FilesChanged|DataMissing|DiskRemoved|MirrorDamaged|MirrorFailing|recycle-bin|pruning|restore-test)/,
  machines: /^(MoveFailed|CopyLeftBehind)$/,
  settings: /^(NetworkUnconfirmed|NetworkReverted)$/,
  git: /^(GitFetchFailed|GitSuspended|CommitRejected|RemovalPending)$/,
  usage: /^(disk-forecast|memory)$/,
  restart: /^(StepHadNoEffect|BackendUnavailable|DockerUnavailable|ProxyDown|SambaNotAnswering|restart)$/,
};

const place = (href: string, label: string, effect: string, Icon: LucideIcon) => ({ href, label, effect, Icon });

/** Only pages that this user may open. */
export function issuePlaces(issue: Issue): IssuePlace[] {
  return [...placesOfApp(issue), ...placesOfServer(issue)].filter(({ href }) => canVisit(href));
}

function placesOfApp({ reason, affected, fixes, params }: Issue): IssuePlace[] {
  const app = affected[0]?.object;
  if (app?.kind !== 'App') return [];
  const control = (name: string) => paths.focused(paths.app(app, 'configuration'), name);
  const canConfigure = fixes.some(({ id }) => id === 'Configure');
  if (reason === 'CrashLoopBackOff')
    return [place(paths.app(app, 'changes'), t.details.tabs.changes, texts.changes, History)];
  if (reason === 'ImagePullFailed' && canConfigure)
    return [place(control('registry'), t.update.registry.title, texts.registry, KeyRound)];
  if (reason === 'HealthDeadlineExceeded' && canConfigure)
    return [place(control('startup'), fieldName('spec.healthDeadlineSeconds'), texts.startup, Timer)];
  if (params.check === 'outside-volumes')
    return [place(paths.app(app), t.details.outsideData.add, t.details.outsideData.note, HardDrive)];
  if (params.check === 'app-schedule')
    return [place(paths.app(app, 'schedules'), t.details.tabs.schedules, t.schedules.log, Timer)];
  if (params.check === 'app-update')
    return [place(paths.app(app, 'updates'), t.details.tabs.updates, texts.waitingUpdate, Download)];
  if (reason === 'UpdateRolledBack' && params.savedLogs)
    return [place(paths.app(app, 'updates'), t.remedies.updateLogs.view, texts.updateLogs, FileText)];
  return [];
}

function placesOfServer(issue: Issue): IssuePlace[] {
  const { reason, params, cause } = issue;
  const { machine } = params;
  const kind = cause?.object.kind ?? '';
  const names = (page: keyof typeof NAMED_BY) => NAMED_BY[page].test(params.check ?? reason);
  const needsRestart = names('restart') && !machine;
  const isOfSettings = (isAboutSettings(issue) || names('settings')) && !machine && !needsRestart;
  const candidates = [
    (kind === 'Domain' || names('network')) && place(paths.addresses, t.shell.addresses, t.domain.see, Globe),
    (kind.startsWith('Remote') || names('remote')) && place(paths.remote, t.remote.title, t.remote.see, Globe),
    (findDisk(issue) || (names('disks') && !isBackupKind(issue.affected[0]?.object))) &&
      place(paths.ofMachine(paths.disks, machine), t.storage.title, t.storage.seeDisk, HardDrive),
    (isAboutSafety(issue) || names('backups')) && place(paths.backups, t.backups.title, t.safety.see, HardDrive),
    (isAboutMachines(issue) || names('machines')) && place(paths.machines, t.machines.title, t.machines.see, Server),
    isOfSettings &&
      place(isAboutUpdates(issue) ? paths.updates : paths.settings, t.settings.title, t.settings.see, Settings2),
    needsRestart && place(paths.focused(paths.settings, 'power'), t.settings.title, texts.restart, Power),
    names('usage') && place(paths.ofMachine(paths.usage, machine), t.usage.title, texts.usage, ChartLine),
    (kind === 'GitSource' || names('git')) && place(paths.git, t.git.title, t.git.see, GitBranch),
    params.check === 'smb-block' && place(paths.shares, t.shares.title, t.shares.blocked.see, KeyRound),
    reason === 'ImportFailed' && place(paths.store, t.shell.store, texts.store, Store),
    reason === 'DeliveryFailed' && place(paths.notifications, t.notifications.title, texts.notifications, Bell),
  ];
  return candidates.flatMap((candidate) => candidate || []);
}
