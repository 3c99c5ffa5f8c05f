/** The server's overview in the language of this user. A code without words keeps the server's text. Pure. */

import { isBackupKind } from '../api/backup-targets';
import { MAIN } from '../api/machines';
import type { Fix, Issue, Overview, Subject } from '../api/overview';
import { refKey } from '../api/resources';
import { folderName } from '../lib/folder-name';
import { exact, memory } from '../lib/format';
import { displayName } from '../lib/known-apps';
import { objectName } from '../lib/object-name';
import { plainMessage } from '../lib/plain-message';
import { findParam, findParams } from '../texts/server';
import { t } from '../texts/texts';
import { approvalTitle } from './approval-words';

export const SEVERITY_MARKS = { Failed: 'fault', NeedsYou: 'need', Degraded: 'flaw' } as const;
const MAX_NAMED = 3;
const EXPLAINED_BY_MESSAGE = [
  'AppUnavailable',
  'CheckFailed',
  'DeviceDisconnected',
  'FilesLeftBehind',
  'FilesUnlisted',
  'ImageGone',
  'ImageUnsupported',
  'PortsUndecided',
  'ReplacedDataKept',
  'ReplacedFilesKept',
];

export function subjectName({ object, chain }: Subject): string {
  if (object.kind === 'SwarmMember' || (object.kind === 'Machine' && object.name !== MAIN)) return object.name;
  // Its name is that of its app, and a hash.
  if (object.kind === 'Move') return displayName(object.name.replace(/-\w+$/, ''));
  return (
    t.backups.subjects[object.kind] ??
    t.settings.subjects[object.kind] ??
    objectName(object.kind, object.name, chain[0]?.label)
  );
}

/** In parts that may break apart. */
export function sentenceOf({ sentence, work }: Overview): string[] {
  const [only] = work;
  if (sentence.code === 'Working' && sentence.count === 1 && only) {
    if (only.object.kind === 'Move') return [`${workTitle(only)}.`];
    const ofSettings = t.settings.work[only.object.kind];
    if (ofSettings) return [`${ofSettings}.`];
    const ofBackups = t.backups.work[only.object.kind];
    if (ofBackups && !isRemoval(only)) return [ofBackups.sentence];
    return [(isRemoval(only) ? t.home.isRemoved : t.home.isOnItsWay)(subjectName(only))];
  }
  return t.home.sentences[sentence.code]?.(sentence.count) ?? [sentence.text];
}

/** The general words for an approval are about the access of an app. */
const isBackupApproval = ({ reason, cause }: Issue) => reason === 'ApprovalRequired' && isBackupKind(cause?.object);

const isBackupErasure = ({ cause, affected }: Issue) =>
  cause?.object.kind === 'Erasure' && isBackupKind(affected[0]?.object);

const isNetworkApproval = ({ reason, cause }: Issue) =>
  reason === 'ApprovalRequired' && cause?.object.kind === 'NetworkChange';

const findBackupCheck = ({ reason, params }: Issue) =>
  reason === 'CheckFailed' ? t.safety.checks[params.check ?? ''] : undefined;

/** Whether it is about the backups of the apps and folders that it affects, which themselves work. */
export const isAboutSafety = (issue: Issue) =>
  findBackupCheck(issue) !== undefined || issue.cause?.object.kind === 'BackupTarget';

function itemName(item: string): string {
  if (item === 'home') return t.backups.items.home;
  return (item.startsWith('folder/') ? folderName : displayName)(item.replace(/.*\//, ''));
}

const CHECKS_OF_UPDATES = [
  'docker-update',
  'new-version',
  'own-update',
  'restart',
  'security-updates',
  'security-updates-undecided',
  'system-update',
  'update-check',
  'update-source',
];

export const isAboutUpdates = ({ reason, params }: Issue) =>
  reason === 'UpgradeFailed' || CHECKS_OF_UPDATES.includes(params.check ?? '');

/** Whether its cause is changed in the place Settings. */
export const isAboutSettings = (issue: Issue) =>
  (issue.cause?.object.kind ?? '') in t.settings.subjects || isAboutUpdates(issue);

export const isMachinesKind = (object?: { kind: string }) => object?.kind === 'Move' || object?.kind === 'SwarmMember';

/** Whether it is solved on the page Machines. */
export const isAboutMachines = (issue: Issue) =>
  isMachinesKind(issue.cause?.object) || (issue.params.machine !== undefined && isAboutSettings(issue));

/** The name of the Disk that causes it. */
export function findDisk(issue: Issue): string | undefined {
  const { kind = '', name } = issue.cause?.object ?? {};
  return ['Disk', 'Erasure', 'DiskCheck'].includes(kind) && !isBackupErasure(issue) ? name : undefined;
}

/** A full disk that lacks inodes has the server's words, which say so. */
const lacksInodes = (issue: Issue) => !!findParams(issue.titleCoded, 'TitleInodes');

/** Users who may not read disks only learn that their app or folder waits for one. */
const hasHiddenDisk = (issue: Issue) => issue.reason === 'DiskMissing' && !findDisk(issue);

export function issueTitle(issue: Issue): string {
  const { machine } = issue.params;
  if (!machine) return titleOf(issue);
  if (issue.reason === 'MachineUnreachable') return t.machines.doesNotAnswer(machine);
  const isSwarmApproval = issue.reason === 'ApprovalOnMachine' && issue.cause?.object.kind === 'SwarmMember';
  if (isSwarmApproval) return t.machines.replicas.approve(machine);
  // The server's title names the machine itself.
  const isServersTitle =
    lacksInodes(issue) ||
    issue.params.unavailableApp ||
    (issue.reason === 'CheckFailed' && !findBackupCheck(issue)?.title);
  return isServersTitle ? issue.title : t.machines.on(titleOf(issue), machine);
}

function titleOf(issue: Issue): string {
  const { reason, affected, params, message, cause } = issue;
  if (isBackupApproval(issue)) return t.backups.approval[cause?.object.kind === 'Restore' ? 'Restore' : 'BackupTarget'];
  if (isNetworkApproval(issue)) return t.settings.network.approve;
  if (params.unavailableApp) return issue.title;
  if (reason === 'CheckFailed' || lacksInodes(issue)) return findBackupCheck(issue)?.title ?? issue.title;
  const first = cause?.object.kind === 'BackupTarget' ? { object: cause.object, chain: [cause] } : affected[0];
  const subject = first ? subjectName(first) : displayName(params.namespace ?? '');
  const name = reason === 'FilesChanged' && params.item ? itemName(params.item) : (findDisk(issue) ?? subject);
  if (reason === 'ApprovalRequired' && cause?.object.kind === 'DiskCheck') return t.diskCheck.approve;
  if (reason === 'ApprovalRequired' && cause?.object.kind === 'Erasure') return t.drives.approveErasure;
  if (reason === 'ApprovalRequired' && findDisk(issue)) return t.drives.approveDisk(name);
  const granted = reason === 'ApprovalRequired' && approvalTitle(issue, name);
  if (granted) return granted;
  const words = t.reasons[reason];
  if (!words) return [name, message || reason].filter(Boolean).join(': ');
  return (!hasHiddenDisk(issue) && words.title?.(name)) || t.issues.titled(name, words.state);
}

export function issueAdvice(issue: Issue): string {
  if (isBackupApproval(issue)) return t.backups.approval.advice;
  if (isBackupErasure(issue)) return t.drives.continueOnBackups;
  if (isNetworkApproval(issue)) return t.settings.network.approveAdvice;
  if (issue.reason === 'CheckFailed' && issue.message)
    return findBackupCheck(issue)?.advice ?? t.issues.checks[issue.params.check ?? ''] ?? issue.advice;
  if (lacksInodes(issue)) return issue.message;
  if (issue.params.unavailableApp) return t.reasons.Paused?.advice ?? issue.advice;
  return (!hasHiddenDisk(issue) && t.reasons[issue.reason]?.advice) || issue.advice;
}

/** The one fact that explains it best, if there is one. */
export function issueFact(issue: Issue): string | undefined {
  const { reason, params, fixes, message } = issue;
  if (findBackupCheck(issue)) return undefined;
  if (reason === 'FilesChanged' && params.files)
    return t.safety.findings.changed(Number(params.files), Number(params.filesBefore));
  if (EXPLAINED_BY_MESSAGE.includes(reason) && message) return plainMessage(message).replace(/\.?$/, '.');
  const { image, restarts, memoryBytes, until } = params;
  const secrets = fixes.flatMap((fix) => (fix.id === 'SetSecret' && fix.params.name) || []);
  if (secrets.length > 0) return t.issues.missingSecrets(list(secrets));
  if (reason === 'ImageUnknown' && image) return t.issues.unknownImage(image);
  const ports = reason === 'WrongPort' && params.listeningPorts;
  if (ports) return t.remedies.port[ports.includes(',') ? 'several' : 'one'](ports);
  const device = reason === 'DeviceMissing' && findParam(issue.messageCoded, 'DeviceAwaited', 'path');
  if (device) return t.issues.missingDevice(device);
  if (reason === 'CrashLoopBackOff' && Number(restarts) > 1) return t.issues.crashed(`${restarts}`);
  if (reason === 'OutOfMemory' && memoryBytes) return t.issues.tooLittleMemory(memory(Number(memoryBytes)));
  return until && t.issues.pausedUntil(exact(new Date(until)));
}

/** The line below the title. */
export function issueDetail(issue: Issue): string {
  const items = issue.params.items?.split(/,\s*/).filter(Boolean);
  // A folder and its share have one name, and a disk does not affect itself.
  const others = issue.affected.filter(({ object }) => object.kind !== 'Disk' || object.name !== findDisk(issue));
  const names = [...new Set(items?.map(itemName) ?? others.map(subjectName))];
  const detail = issueFact(issue) ?? issueAdvice(issue);
  // Most titles name the first one.
  const isUnnamed = issue.isMachineWide || items || findBackupCheck(issue) || issue.cause?.object.kind === 'Disk';
  return names.length > (isUnnamed ? 0 : 1) ? `${t.issues.affects(list(names))} ${detail}` : detail;
}

export function fixWords({ id, params, title }: Fix): { title: string; effect?: string } {
  const name = params.installedAt ? exact(new Date(params.installedAt)) : (params.name ?? params.port);
  const value = params.memoryBytes ? memory(Number(params.memoryBytes)) : (name ?? '');
  const words = t.issues.fixes[id];
  return { title: words?.title(value) ?? title, effect: words?.effect(value) };
}

export function workTitle(work: Subject): string {
  if (work.object.kind === 'Move') return t.machines.move.work(subjectName(work));
  const ofSettings = t.settings.work[work.object.kind];
  if (ofSettings) return ofSettings;
  if (isRemoval(work)) return t.app.removingApp(subjectName(work));
  return t.backups.work[work.object.kind]?.title ?? t.app.settingUp(subjectName(work));
}

/** What a screen reader says about the time between two overviews. */
export function describeNews(before: Overview, after: Overview): string[] {
  const missing = (from: Overview, to: Overview) =>
    from.issues.filter(({ id }) => !to.issues.some((other) => other.id === id));
  const unready = new Set(
    [...after.work, ...after.issues.flatMap(({ affected }) => affected)].map(({ object }) => refKey(object)),
  );
  const isDone = ({ object }: Subject) => !unready.has(refKey(object));
  const solved = missing(before, after).filter(({ affected }) => affected.every(isDone));
  const news = [
    ...missing(after, before).map(issueTitle),
    ...solved.map((issue) => t.issues.solved(issueTitle(issue))),
    ...before.work.filter(isDone).map((work) => t.issues.finished(workTitle(work))),
  ];
  // Several objects can have one name, such as a user and their share.
  return [...new Set(news)];
}

function isRemoval({ chain }: Subject): boolean {
  return chain[0]?.summary === 'Removing';
}

/** `A, B, C and 4 more`. */
export function list(names: string[]): string {
  const rest = names.length - MAX_NAMED;
  return new Intl.ListFormat(t.language).format(
    rest > 1 ? [...names.slice(0, MAX_NAMED), t.issues.others(rest)] : names,
  );
}
