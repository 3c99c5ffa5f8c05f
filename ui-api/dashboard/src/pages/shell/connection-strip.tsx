import { WifiOff } from 'lucide-react';
import { reconnect, useConnection } from '../../api/live';
import { useOutageCause } from '../../api/outage';
import { clock } from '../../lib/format';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';

export function ConnectionStrip({ isAway }: { isAway: boolean }) {
  const { newest } = useConnection();
  return (
    <div role="status">
      {isAway && (
        <div className="strip">
          <WifiOff className="i" aria-hidden="true" />
          <span>
            <OutageCause /> {newest ? t.shell.reconnecting(clock(newest, true)) : t.shell.connecting}
          </span>
          <Button look="link" onClick={reconnect}>
            {t.shell.reload}
          </Button>
        </div>
      )}
    </div>
  );
}

/** Takes the place of the page's own sentence, which may no longer be true. */
export function AwayNotice() {
  const outage = t.happened.outages[useOutageCause()];
  return (
    <div className="away-notice">
      <p>{t.shell.away.sentence}</p>
      <p className="soft lead">{outage?.hint ?? t.shell.away.hint}</p>
    </div>
  );
}

function OutageCause() {
  return t.happened.outages[useOutageCause()]?.sentence;
}
