/** The state of targets and runs in words. Pure. */
import { type Backup, type BackupTarget, DISPLAY_NAME, type Restore } from '../../api/resources';
import { bytes, day } from '../../lib/format';
import { objectName } from '../../lib/object-name';
import { t } from '../../texts/texts';

export type Run = Backup | Restore;
/** Gives an item, such as `app/immich`, the name that users know. */
export type ItemNames = (item: string) => string;

const texts = t.backups;

export function targetName({ metadata }: BackupTarget): string {
  return objectName('BackupTarget', metadata.name, metadata.annotations?.[DISPLAY_NAME]);
}

export function nameOfTarget(name: string, targets: BackupTarget[]): string {
  const target = targets.find(({ metadata }) => metadata.name === name);
  return target ? targetName(target) : name;
}

/** `today`, `on Sunday`. */
export const dayOf = (time: string, now: Date) => day(new Date(time), now, texts.onDay);

export function testSentence({ status }: BackupTarget, nameOf: ItemNames, now: Date): string | undefined {
  const test = status?.lastRestoreTest;
  return test ? texts.tests[test.result](nameOf(test.item ?? 'home'), dayOf(test.time, now)) : undefined;
}

export const hasProblem = ({ status }: BackupTarget) =>
  ['NeedsYou', 'Degraded', 'Failed'].includes(status?.summary ?? '');

export const isFinished = ({ status }: Run) => status?.phase === 'Succeeded' || status?.phase === 'Failed';
export const isWholeHome = ({ spec }: Restore) => spec.item === 'home' && !spec.test;

/** Follows "Restoring". */
export function restoreSubject(spec: Restore['spec'], nameOf: ItemNames): string {
  if (spec.item === 'home') return texts.run.wholeHome;
  const name = nameOf(spec.item);
  return spec.paths?.length ? texts.run.filesOf(name) : spec.as ? texts.run.copyOf(name) : name;
}

/** `done` is between 0 and 1. */
export function runProgress({ spec, status }: Run, nameOf: ItemNames): { text: string; done: number } {
  const items = status?.items ?? [];
  const index = items.findIndex(({ phase }) => !['Succeeded', 'NotStarted', 'Failed'].includes(phase));
  const current = items[index];
  if (!status?.phase || status.phase === 'Pending') return { text: status?.message || texts.run.waiting, done: 0 };
  if (!current) return { text: texts.run.cleaningUp, done: 1 };
  if (current.waitingFor) return { text: t.restores.waiting, done: index / items.length };
  const { unit, done, of } = status.progress ?? {};
  // Only the copy is stopped, and the app that users know keeps running.
  const isOfCopy = 'item' in spec && (spec.test || spec.as);
  const parts = [
    texts.run.step(index + 1, items.length, nameOf(current.item)),
    !(isOfCopy && current.phase === 'Replacing') && texts.run.phases[current.phase],
    unit === 'Bytes' && of && t.app.amount(bytes(done ?? 0), bytes(of)),
  ];
  const share = unit === 'Bytes' && of ? Math.min((done ?? 0) / of, 1) : 0;
  return { text: parts.filter(Boolean).join(', '), done: (index + share) / items.length };
}

/** What went wrong in a run, and what else its items report. */
export function runMessages({ status }: Run, nameOf: ItemNames): string[] {
  const ofItems = (status?.items ?? []).flatMap(({ item, message }) => (message ? `${nameOf(item)}: ${message}` : []));
  return [status?.failure ?? [], ofItems, status?.warning ?? []].flat();
}

/** Problems that did not fail a run, such as a service that had to be killed. */
export function warningsOf({ status }: Run, nameOf: ItemNames): string[] {
  const ofItems = (status?.items ?? []).flatMap(({ item, warnings }) =>
    (warnings ?? []).map((warning) => `${nameOf(item)}: ${warning}`),
  );
  return [status?.warning ?? [], ofItems].flat();
}

export function leftOutOf({ status }: Run, nameOf: ItemNames): string[] {
  const ofItems = (status?.items ?? []).flatMap(({ item, leftOut }) =>
    (leftOut ?? []).map((line) => `${nameOf(item)}: ${line}`),
  );
  return [...(status?.leftOut ?? []), ...ofItems];
}
