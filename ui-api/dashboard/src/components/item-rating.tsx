import type { ItemSafety } from '../api/safety';
import { useNow } from '../lib/clock';
import { t } from '../texts/texts';
import { Mark } from '../ui/mark';
import { backupTime, describeRating, RATING_MARKS } from './safety-words';

/** Whether an app or a folder is backed up. Without an answer, that is not known. */
export function ItemRating({ item }: { item?: ItemSafety }) {
  const now = useNow();
  if (!item) return <Mark name="wait">{t.safety.itemUnknown}</Mark>;
  return <Mark name={RATING_MARKS[item.rating]}>{describeRating(item.rating, backupTime(item), now)}</Mark>;
}
