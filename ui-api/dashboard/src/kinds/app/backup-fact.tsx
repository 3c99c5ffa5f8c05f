import { itemOf, useTargets } from '../../api/backup-targets';
import type { App } from '../../api/resources';
import { findItem, useSafety } from '../../api/safety';
import { ItemRating } from '../../components/item-rating';
import { describeHardware } from '../../components/safety-words';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Fact } from '../../ui/facts';

const texts = t.backups;

/** Whether the app would come back, and the way to its backups. Only admins may read that. */
export function BackupFact({ app }: { app: App }) {
  const { items, denial } = useTargets();
  const { safety, isLoading } = useSafety();
  if (isLoading || denial) return null;
  const name = itemOf('app', app.metadata);
  const item = findItem(safety, name);
  // Older backups may hold an app that is left out now.
  const source =
    item?.backups.find(({ backup }) => backup)?.target ??
    items.find(({ status }) => status?.repositoryId)?.metadata.name;
  const action = (
    <a href={source ? paths.restore(source, name) : paths.backups}>{source ? texts.seeOfApp : texts.setUp}</a>
  );
  const note = item && item.hardware.length > 0 && t.safety.dataOn(describeHardware(item.hardware));
  return (
    <Fact label={texts.title} {...{ action, note }}>
      <ItemRating item={item} />
    </Fact>
  );
}
