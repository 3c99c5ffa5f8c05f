/** Which backup a restore takes, who made it, and what is known about it, in words. Pure. */
import type { SavedItem } from '../../api/backup-targets';
import type { RestoreSource } from '../../api/restores';
import { fullDate } from '../../lib/format';
import { t } from '../../texts/texts';
import type { ItemNames } from './status';

const texts = t.restores;

type Maker = { machine?: string | null; installation: string; isOwn: boolean };
type Source = Maker &
  Pick<RestoreSource, 'backup' | 'time'> &
  Partial<Pick<RestoreSource, 'passedOver' | 'isFutureDated'>>;

/** `another server (hearth, 3f1c9a52)`. Two servers often have the same name. */
export function makerOf({ machine, installation, isOwn }: Maker): string {
  return (isOwn ? texts.thisServer : texts.otherServer)([machine, installation].filter(Boolean).join(', '));
}

export const describeSource = (source: Maker & { time: string }) =>
  texts.from(fullDate(new Date(source.time)), makerOf(source));

/** The items that come from another backup than the first one, and the newer backups that are passed over. */
export function sourceNotes(items: { item: string; source?: Source | null }[], nameOf: ItemNames): string[] {
  const first = items.find(({ source }) => source)?.source;
  return items.flatMap(({ item, source }) => {
    const other = source && source.backup !== first?.backup ? [describeSource(source)] : [];
    const newer = (source?.passedOver ?? []).map(({ cause, count }) => texts.passedOver(count, texts.causes[cause]));
    const clock = source?.isFutureDated ? [texts.flaws.isFutureDated] : [];
    return [...other, ...clock, ...newer].map((line) => `${nameOf(item)}: ${line}`);
  });
}

export function describeChanges(items: Pick<SavedItem, 'changes'>[]): string | undefined {
  const known = items.flatMap(({ changes }) => changes ?? []);
  const sum = (field: 'added' | 'changed' | 'removed') => known.reduce((sum, changes) => sum + changes[field], 0);
  return known.length > 0 ? texts.changes(sum('added'), sum('changed'), sum('removed')) : undefined;
}

export const flawsOf = (items: SavedItem[]) =>
  (['isDamaged', 'isIncomplete', 'isFutureDated', 'isHeld'] as const).filter((flaw) =>
    items.some((item) => item[flaw]),
  );
