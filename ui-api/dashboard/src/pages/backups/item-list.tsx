/** Every app and folder, the worst first: the drives that hold it, and its newest good backup on each target. */
import { useId } from 'react';
import type { BackupTarget } from '../../api/resources';
import type { ItemSafety } from '../../api/safety';
import { ItemRating } from '../../components/item-rating';
import { describeHardware } from '../../components/safety-words';
import { dayAndTime } from '../../lib/format';
import { t } from '../../texts/texts';
import { OptionalItem } from './optional-item';
import { nameOfTarget } from './status';
import { useItems } from './use-items';

const texts = t.safety;

export function ItemList({ items, targets }: { items: ItemSafety[]; targets: BackupTarget[] }) {
  const heading = useId();
  const { nameOf } = useItems();
  const describeBackup = ({ target, rating, time }: ItemSafety['backups'][number]) => {
    const parts = [time && dayAndTime(new Date(time)), rating !== 'Safe' && texts.ratings[rating]];
    return texts.pair(nameOfTarget(target, targets), parts.filter(Boolean).join(' · '));
  };
  return (
    <section aria-labelledby={heading}>
      <header>
        <h2 id={heading}>{texts.listTitle}</h2>
      </header>
      <ul className="backup-items">
        {items.map((item) => (
          <li key={item.item}>
            <div>
              <h3>{nameOf(item.item)}</h3>
              <p className="small soft">
                {item.hardware.length > 0 ? texts.dataOn(describeHardware(item.hardware)) : texts.noDrive}
              </p>
            </div>
            <div>
              <ItemRating item={item} />
              {item.backups.map((backup) => (
                <p key={backup.target} className="small soft">
                  {describeBackup(backup)}
                </p>
              ))}
              {typeof item.isRequested === 'boolean' && <OptionalItem item={item} name={nameOf(item.item)} />}
            </div>
          </li>
        ))}
      </ul>
    </section>
  );
}
