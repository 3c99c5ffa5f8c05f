/** Asks an admin whether to back up a NAS folder, whichever page, command or manifest made it writable. */
import { useSessionStorage } from '@mantine/hooks';
import { useSafety } from '../../api/safety';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Sheet } from '../../ui/sheet';
import { OptionalItem } from './optional-item';
import { useItems } from './use-items';

const texts = t.safety.onNas;

export default function NasQuestion() {
  const { safety } = useSafety();
  const { nameOf } = useItems();
  // A postponed decision remains on Home and on the Backups page.
  const [postponed, setPostponed] = useSessionStorage<string[]>({ key: 'postponed-nas-folders', defaultValue: [] });
  // An app can have the rating of its folder, but only the folder has `isRequested`.
  const item = safety?.items.find(
    ({ item, rating, isRequested }) => rating === 'Undecided' && isRequested === false && !postponed.includes(item),
  );
  if (!item) return null;
  const name = nameOf(item.item);
  const postpone = () => setPostponed([...postponed, item.item]);
  const foot = (
    <Button look="plain" onClick={postpone}>
      {texts.later}
    </Button>
  );
  return (
    <Sheet key={item.item} isOpen isOnTop onClose={postpone} title={texts.question} subtitle={name} foot={foot}>
      <OptionalItem {...{ item, name }} />
    </Sheet>
  );
}
