/** A change of the address, from its approval to its outcome. */

import { useConnection } from '../../api/live';
import type { NetworkChange } from '../../api/resources';
import { confirmNetworkChange, deleteNetworkChange } from '../../api/settings';
import { useAction } from '../../components/use-action';
import { useNow } from '../../lib/clock';
import { plainMessage } from '../../lib/plain-message';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Mark } from '../../ui/mark';
import { Sentence } from '../../ui/sentence';
import { Failure } from '../../ui/states';
import { ApprovalButton } from '../backups/run-row';
import { AddressLink, NextSteps } from './address-link';
import { StateLine } from './state-line';
import { hostOf } from './values';

const texts = t.settings.network;
/** A fake machine accepts a confirmation from any address, and is opened at these. */
const LOOPBACK = ['127.0.0.1', 'localhost'];

/** `present` is the address that the interface had at the last answer. */
export function ChangeNotice({ change, present }: { change: NetworkChange; present: string }) {
  const { isLive } = useConnection();
  const keep = useAction(() => confirmNetworkChange(change));
  const remove = useAction(() => deleteNetworkChange(change));
  const { phase, reason, message, revertsAt } = change.status ?? {};
  const isOnTrial = phase === 'OnTrial';
  const needsApproval = !phase && reason === 'ApprovalRequired';
  // Without a connection, the last answer may be from before the router assigned an address.
  const host = hostOf(change.spec.fixed?.address) || (isOnTrial && isLive ? present : '');
  const canKeep = isOnTrial && [host, ...LOOPBACK].includes(location.hostname);
  const error = keep.error ?? remove.error;
  return (
    <div className="settings-form">
      <div role="status">
        {needsApproval && <Mark name="need">{texts.needsApproval}</Mark>}
        {!phase && !needsApproval && <StateLine status={change.status} busy={texts.starting} />}
        {isOnTrial && <Mark name="need">{texts.onTrial}</Mark>}
        {phase === 'Kept' && <Mark name="ready">{texts.kept}</Mark>}
        {phase === 'Reverted' && <Mark name="flaw">{texts.reverted}</Mark>}
        {phase === 'Reverted' && message && (
          <p className="small soft">
            <Sentence>{plainMessage(message)}</Sentence>
          </p>
        )}
      </div>
      {!phase && <NextSteps host={host} />}
      {isOnTrial && revertsAt && <TimeLeft until={revertsAt} />}
      {isOnTrial && !canKeep && (
        <>
          <p>{texts.confirmThere}</p>
          <AddressLink host={host} />
        </>
      )}
      {phase !== 'Kept' && (
        <div className="acts">
          {needsApproval && <ApprovalButton object={change} />}
          {canKeep && (
            <Button look="main" unavailable={keep.unavailable} onClick={() => keep.run()}>
              {texts.keep}
            </Button>
          )}
          <Button look="plain" unavailable={remove.unavailable} onClick={() => remove.run()}>
            {isOnTrial ? texts.goBack : phase ? texts.dismiss : texts.withdraw}
          </Button>
        </div>
      )}
      {error && <Failure title={t.settings.notSaved} error={error} />}
    </div>
  );
}

function TimeLeft({ until }: { until: string }) {
  const seconds = Math.max(0, Math.round((Date.parse(until) - useNow(1000).getTime()) / 1000));
  const left = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
  return <p role="timer">{texts.timeLeft(left)}</p>;
}
