import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import type { App } from '../../../api/resources';
import { type RollbackPlan, requestRollback } from '../../../api/updates';
import { DiscardDatabase } from '../../../components/discard-database';
import { useAction } from '../../../components/use-action';
import { dayAndTime } from '../../../lib/format';
import { t } from '../../../texts/texts';
import { Button } from '../../../ui/button';
import { Fact, Facts } from '../../../ui/facts';
import { Sheet } from '../../../ui/sheet';
import { Failure, Loading } from '../../../ui/states';
import { appName } from '../status';
import { Notes, statePaths, UntouchedFact, VersionFact } from './plan-facts';
import { PLAN_QUERY } from './use-plan';

const texts = t.update.rollback;

/** Says which newer data a rollback replaces, before it is done. */
export function RollbackSheet({ app, to, onClose }: { app: App; to?: string; onClose: () => void }) {
  const query = useQuery({
    ...PLAN_QUERY,
    queryKey: ['rollback', app.metadata.uid, to],
    queryFn: () => requestRollback(app, { to, dryRun: true }),
  });
  const cancelsUpdate = Boolean(app.status?.update && !app.status.update.finishedAt);
  const plan = query.data;
  const [discardDatabase, setDiscardDatabase] = useState(false);
  const action = useAction(() => requestRollback(app, { to, digest: plan?.digest, discardDatabase }), onClose);
  const error = query.error ?? action.error ?? plan?.problems[0]?.message;
  const obstacle = error ? texts.cannot : (!plan || action.isAsked) && t.configuration.wait;
  return (
    <Sheet isOpen onClose={onClose} title={texts.title(appName(app))}>
      {query.isPending && <Loading lines={4} />}
      {plan?.problems.length === 0 && <RollbackFacts plan={plan} cancelsUpdate={cancelsUpdate} />}
      {plan && <Notes notes={plan.notes} />}
      {plan?.dataFrom && <DiscardDatabase app={app} checked={discardDatabase} onChange={setDiscardDatabase} />}
      {error && <Failure title={texts.cannot} error={error} onRetry={() => void query.refetch().then(action.reset)} />}
      <div className="acts">
        <Button
          look={plan?.dataFrom ? 'risk' : 'main'}
          unavailable={action.unavailable || obstacle}
          onClick={() => action.run()}
        >
          {texts.action(appName(app))}
        </Button>
        <Button look="plain" onClick={onClose}>
          {t.shell.keepIt}
        </Button>
      </div>
    </Sheet>
  );
}

function RollbackFacts({ plan, cancelsUpdate }: { plan: RollbackPlan; cancelsUpdate: boolean }) {
  const label = t.update.plan.data;
  return (
    <Facts>
      <VersionFact plan={plan} />
      {plan.dataFrom ? (
        <>
          <Fact label={label} note={texts.replaces(statePaths(plan))}>
            <b>{texts.dataFrom(dayAndTime(new Date(plan.dataFrom)))}</b>
          </Fact>
          <Fact label={texts.newer} note={texts.keptAsideHint}>
            {texts.keptAside}
          </Fact>
          <UntouchedFact plan={plan} />
        </>
      ) : (
        <Fact label={label}>{cancelsUpdate ? texts.dataAsBefore : texts.dataStays}</Fact>
      )}
    </Facts>
  );
}
