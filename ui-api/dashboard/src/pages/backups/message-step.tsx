/** The last step of the set-up: a way to be told of a failure, and a message that proves it. */

import { useState } from 'react';
import { testChannel, transportOf, useChannels } from '../../api/notifications';
import { HOUSEHOLD } from '../../api/resources';
import { useCurrentUser } from '../../api/session';
import { useRequest } from '../../components/use-request';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Failure, Loading } from '../../ui/states';
import { ChannelForm } from '../notifications/channel-sheet';

const texts = t.drives.setUp;

export function MessageStep({ onEnd }: { onEnd: () => void }) {
  const user = useCurrentUser();
  const { items, isComplete } = useChannels();
  const [isChanging, setChanging] = useState(false);
  const namespace = user.hasAccount ? user.name : HOUSEHOLD;
  const test = useRequest({ mutationFn: testChannel });
  // The channel of a member is not told about backups, and a heartbeat tells nobody.
  const channel = items.find(
    ({ metadata, spec }) =>
      [namespace, HOUSEHOLD].includes(metadata.namespace ?? '') && transportOf(spec) !== 'heartbeat',
  );
  if (!isComplete) return <Loading />;
  const isAsking = isChanging || (!channel && test.isIdle);
  const onSaved = (metadata: { namespace: string; name: string }) => {
    setChanging(false);
    test.mutate({ metadata });
  };
  return (
    <>
      <div>
        <h3>{isAsking ? t.backups.steps.notify : texts.told}</h3>
        <p className="soft" role="status">
          {isAsking && t.backups.steps.notifyLead}
          {!isAsking && test.isPending && t.notifications.testing}
          {!isAsking && test.isSuccess && t.notifications.tested}
        </p>
      </div>
      {test.error && <Failure title={t.notifications.testFailed} error={test.error} />}
      {isAsking && (
        <ChannelForm
          {...{ channel, onSaved }}
          namespace={channel?.metadata.namespace ?? namespace}
          button={texts.saveAndTest}
        />
      )}
      <div className="acts">
        <Button look={isAsking ? 'link' : 'main'} onClick={onEnd}>
          {isAsking ? t.backups.steps.later : texts.done}
        </Button>
        {!isAsking && channel && (
          <>
            <Button onClick={() => test.mutate(channel)}>{t.notifications.test}</Button>
            <Button look="plain" onClick={() => setChanging(true)}>
              {t.shell.change}
            </Button>
          </>
        )}
      </div>
    </>
  );
}
