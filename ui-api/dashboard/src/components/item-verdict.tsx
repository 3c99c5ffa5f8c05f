import type { ItemSafety } from '../api/safety';
import { useNow } from '../lib/clock';
import { t } from '../texts/texts';
import { Mark } from '../ui/mark';
import { backupTime, describeVerdict, VERDICT_MARKS } from './safety-words';

/** Whether an app or a folder is backed up. Without an answer, that is not known. */
export function ItemVerdict({ item }: { item?: ItemSafety }) {
  const now = useNow();
  if (!item) return <Mark name="wait">{t.safety.itemUnknown}</Mark>;
  return <Mark name={VERDICT_MARKS[item.verdict]}>{describeVerdict(item.verdict, backupTime(item), now)}</Mark>;
}
