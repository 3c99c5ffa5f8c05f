import { itemOf, useTargets } from '../../api/backup-targets';
import type { App } from '../../api/resources';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Fact } from '../../ui/facts';

const texts = t.backups;

/** Whether backups include the app, and the way to them. Only admins may read that. */
export function BackupFact({ app }: { app: App }) {
  const { items, isComplete, denial } = useTargets();
  if (!isComplete || denial) return null;
  const item = itemOf('app', app.metadata);
  const connected = items.filter(({ status }) => status?.repositoryId);
  const including = connected.filter(({ spec }) => !spec.exclude?.includes(item));
  const successTime = ({ status }: (typeof items)[number]) => Date.parse(status?.lastSuccess?.time ?? '') || 0;
  const [best] = including.toSorted((a, b) => successTime(b) - successTime(a));
  // Older backups may hold an app that is left out now.
  const source = best ?? connected[0];
  const action = (
    <a href={source ? paths.restore(source.metadata.name, item) : paths.backups}>
      {source ? texts.ofApp.see : texts.setUp}
    </a>
  );
  const isSaved = best && successTime(best) >= Date.parse(app.metadata.creationTimestamp ?? '');
  return (
    <Fact label={texts.title} action={action}>
      {best ? (isSaved ? texts.ofApp.included : texts.ofApp.next) : source ? texts.ofApp.excluded : texts.ofApp.none}
    </Fact>
  );
}
