import { useChannels } from '../../api/notifications';
import { paths } from '../../paths';
import { t } from '../../texts/texts';

const texts = t.notifications;

/** Whether anybody is told about issues, with the way to change that. */
export function NotificationsLine() {
  const { items, isComplete, denial } = useChannels();
  if (denial || !isComplete) return null;
  return (
    <section>
      <h2>{texts.title}</h2>
      <p className="soft">
        {items.length > 0 ? texts.lineSome(items.length) : texts.lineNone}{' '}
        <a href={paths.notifications}>{items.length > 0 ? texts.manage : texts.setUp}</a>
      </p>
    </section>
  );
}
