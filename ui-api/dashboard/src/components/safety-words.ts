/** The server's answer about backups in the language of this user. Pure. */
import type { Hardware, ItemSafety, Rating, Safety } from '../api/safety';
import { ago } from '../lib/format';
import { t } from '../texts/texts';
import type { MarkName } from '../ui/mark';
import { list } from './issue-words';

const texts = t.safety;

export const RATING_MARKS: Record<Rating, MarkName> = {
  Safe: 'ready',
  OutsideVolumes: 'flaw',
  UnknownHardware: 'flaw',
  Overdue: 'flaw',
  Changed: 'need',
  Pending: 'wait',
  Undecided: 'need',
  SameHardware: 'flaw',
  TestFailed: 'fault',
  Unusable: 'fault',
  Disconnected: 'fault',
  Missing: 'fault',
  Damaged: 'fault',
  NoBackup: 'flaw',
  Excluded: 'stopped',
};

export interface SafetyWords {
  mark: MarkName;
  sentence: string;
  /** Names every item that is not safe. */
  notes: string[];
}

type Subject = Pick<Safety, 'rating' | 'items' | 'backedUpAt'> & { targets: { hardware: Hardware[] }[] };

export function describeHardware(hardware: Hardware[]): string {
  const names = hardware.map(({ class: sort, name }) => texts.hardware[sort]?.(name) ?? name);
  return [...new Set(names)].join(', ');
}

/** The time of an item's best backup. */
export const backupTime = ({ backups }: ItemSafety) => backups.find(({ time }) => time)?.time;

/** `Backed up 3 hours ago`, or what is wrong. */
export function describeRating(rating: Rating, time: string | null | undefined, now: Date): string {
  return rating === 'Safe' && time ? texts.backedUp(ago(new Date(time), now)) : texts.ratings[rating];
}

export function describeSafety(safety: Subject | undefined, nameOf: (item: string) => string, now: Date): SafetyWords {
  if (!safety) return { mark: 'wait', sentence: texts.unknown, notes: [] };
  const { rating, items, targets, backedUpAt } = safety;
  const isEmpty = rating === 'Excluded' || (['NoBackup', 'Pending'].includes(rating) && !items.some(backupTime));
  if (isEmpty) return { mark: rating === 'Pending' ? 'wait' : 'flaw', sentence: t.backups.nothing, notes: [] };
  const unsafe = new Set([rating, ...items.map((item) => item.rating)].filter((other) => other !== 'Safe'));
  const notes = [...unsafe].flatMap((other) => {
    const names = list(items.filter((item) => item.rating === other).map(({ item }) => nameOf(item)));
    if (!names) return [];
    return other === rating ? t.issues.affects(names) : `${texts.pair(texts.ratings[other], names)}.`;
  });
  const doubtful = items.filter((item) => item.rating === 'UnknownHardware');
  const hardware = doubtful.length > 0 ? [...doubtful, ...targets].flatMap((holder) => holder.hardware) : [];
  const unknown = hardware.filter((part) => part.class === 'Unknown' || part.class === 'Virtual');
  if (unknown.length > 0) notes.push(`${describeHardware(unknown)}.`);
  const last = rating === 'Safe' && backedUpAt && t.backups.last(ago(new Date(backedUpAt), now));
  return { mark: RATING_MARKS[rating], sentence: last || texts.sentences[rating], notes };
}

/** The answer as if there were only this target. */
export function narrowToTarget(safety: Safety | undefined, name: string): Subject | undefined {
  const target = safety?.targets.find((target) => target.name === name);
  if (!safety || !target) return undefined;
  const items = safety.items.flatMap((item) =>
    item.backups
      .filter((backup) => backup.target === name)
      .map((backup) => ({ ...item, rating: backup.rating, backups: [backup] })),
  );
  const times = items.filter(({ rating }) => rating !== 'Excluded').flatMap((item) => backupTime(item) ?? []);
  const [backedUpAt] = times.toSorted((a, b) => Date.parse(a) - Date.parse(b));
  return { rating: target.rating, items, targets: [target], backedUpAt: backedUpAt ?? null };
}
