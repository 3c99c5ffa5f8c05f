/** Leads from a new place to its key and to notifications. The step follows from the objects, so it survives a reload. */
import { useEffect } from 'react';
import { useChannels } from '../../api/notifications';
import { type BackupTarget, HOUSEHOLD } from '../../api/resources';
import { usePerson } from '../../api/session';
import { SheetButton } from '../../components/sheet-button';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Mark } from '../../ui/mark';
import { Loading } from '../../ui/states';
import { ChannelSheet } from '../notifications/channel-sheet';
import { KeySteps } from './key-page';
import { targetName } from './status';
import { TargetNotices } from './target-notices';

const texts = t.backups.steps;

export function SetUpSteps({ target, onEnd }: { target: BackupTarget; onEnd: () => void }) {
  const { repositoryId, keyConfirmedAt } = target.status ?? {};
  const current = !repositoryId ? 0 : !keyConfirmedAt ? 1 : 2;
  return (
    <div className="backups">
      <ol className="set-up-steps small" aria-label={t.backups.setUp}>
        {[t.backups.target.place, t.backups.target.key, t.notifications.title].map((title, index) => (
          <li key={title} aria-current={index === current ? 'step' : undefined}>
            {index < current ? <Mark name="ready" /> : `${index + 1}.`} {title}
          </li>
        ))}
      </ol>
      {current === 0 && (
        <>
          <h1>{t.backups.setUp}</h1>
          <section>
            <h2>{targetName(target)}</h2>
            <ul className="updates">
              <TargetNotices target={target} asksAtOnce />
            </ul>
          </section>
        </>
      )}
      {current === 1 && <KeySteps target={target} />}
      {current === 2 && <NotificationsStep onEnd={onEnd} />}
      <Button look="link" onClick={onEnd}>
        {texts.later}
      </Button>
    </div>
  );
}

function NotificationsStep({ onEnd }: { onEnd: () => void }) {
  const person = usePerson();
  const { items, isComplete } = useChannels();
  const namespace = person.hasAccount ? person.name : HOUSEHOLD;
  // The channel of a member is not told about backups.
  const isReached = items.some(({ metadata }) => [namespace, HOUSEHOLD].includes(metadata.namespace ?? ''));
  useEffect(() => {
    if (isReached) onEnd();
  }, [isReached, onEnd]);
  if (!isComplete || isReached) return <Loading />;
  return (
    <div>
      <h1>{texts.notify}</h1>
      <p className="soft lead">{texts.notifyLead}</p>
      <SheetButton look="main" sheet={(onClose) => <ChannelSheet {...{ namespace, onClose }} />}>
        {t.notifications.add}
      </SheetButton>
    </div>
  );
}
