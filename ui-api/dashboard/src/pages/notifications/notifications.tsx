import { useState } from 'react';
import { removeChannel, testChannel, transportOf, useChannels, useChannelUrl } from '../../api/notifications';
import { HOUSEHOLD, type NotificationChannel } from '../../api/resources';
import { isMember } from '../../api/role';
import { useCurrentUser } from '../../api/session';
import { useOwnerName } from '../../api/users';
import { useAction, useConnectionReason } from '../../components/use-action';
import { useRequest } from '../../components/use-request';
import { useTitle } from '../../components/use-title';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Mark } from '../../ui/mark';
import { Failure, Forbidden, Loading } from '../../ui/states';
import { Time } from '../../ui/time';
import { ChannelSheet } from './channel-sheet';
import './notifications.css';

const texts = t.notifications;

export default function NotificationsPage() {
  const user = useCurrentUser();
  const { items, isComplete, denial } = useChannels();
  const [isAdding, setAdding] = useState(false);
  const unavailable = useConnectionReason();
  useTitle(texts.title);
  if (denial) return <Forbidden denial={denial} />;
  if (!isComplete) return <Loading lines={4} />;
  const namespace = user.hasAccount ? user.name : HOUSEHOLD;
  const own = items.filter(({ metadata }) => [namespace, HOUSEHOLD].includes(metadata.namespace ?? ''));
  return (
    <>
      <h1>{own.length > 0 ? texts.some : texts.none}</h1>
      <p className="soft lead">{isMember() ? texts.leadOfMember : texts.lead}</p>
      <ul className="channels">
        {items.map((channel) => (
          <ChannelRow key={channel.metadata.uid} channel={channel} namespace={namespace} />
        ))}
      </ul>
      <div className="acts">
        <Button look="main" unavailable={unavailable} onClick={() => setAdding(true)}>
          {texts.add}
        </Button>
        <a className="btn plain" href={paths.manual('operate/notifications')} target="_blank" rel="noreferrer">
          {texts.manual}
        </a>
      </div>
      {isAdding && <ChannelSheet namespace={namespace} onClose={() => setAdding(false)} />}
    </>
  );
}

function ChannelRow({ channel, namespace }: { channel: NotificationChannel; namespace: string }) {
  const { metadata, spec, status } = channel;
  const [isChanging, setChanging] = useState(false);
  const test = useRequest({ mutationFn: () => testChannel(channel) });
  const remove = useAction(() => removeChannel(channel));
  const { unavailable } = remove;
  const { url } = useChannelUrl(channel);
  const ownerName = useOwnerName();
  const [kind, owner] = [texts.transports[transportOf(spec)], metadata.namespace ?? ''];
  const title = owner === namespace ? kind : texts.of(kind, ownerName(owner));
  const isChecked = status?.observedGeneration === metadata.generation;
  const mark = status?.reason === 'DeliveryFailed' ? 'flaw' : isChecked ? 'ready' : 'wait';
  const close = () => {
    setChanging(false);
    test.reset();
  };
  return (
    <li>
      <Mark name={mark} label={t.app.marks[mark]} />
      <div>
        <h2>{title}</h2>
        <p>{spec.mail?.to.join(', ') ?? url}</p>
        <p className="small soft">
          {texts.form.severities[spec.minimumSeverity ?? 'Warning']}.{' '}
          {spec.quietHours && texts.quiet(spec.quietHours.start, spec.quietHours.end)}{' '}
          {status?.lastSentAt && texts.lastSent} {status?.lastSentAt && <Time at={status.lastSentAt} />}
        </p>
        {status?.outages && <p className="small soft">{status.outages.message}</p>}
        <p role="status">{test.isSuccess ? texts.tested : !test.error && status?.message}</p>
        {test.error && <Failure title={texts.testFailed} error={test.error} />}
        {remove.error && <Failure title={texts.removeFailed} error={remove.error} />}
        <div className="acts">
          <Button unavailable={unavailable || (test.isPending && texts.testing)} onClick={() => test.mutate()}>
            {test.isPending ? texts.testing : texts.test}
          </Button>
          <Button look="plain" unavailable={unavailable} onClick={() => setChanging(true)}>
            {t.shell.change}
          </Button>
          <Button look="plain" unavailable={unavailable} onClick={() => remove.run()}>
            {texts.remove}
          </Button>
        </div>
      </div>
      {isChanging && <ChannelSheet namespace={owner} channel={channel} onClose={close} />}
    </li>
  );
}
