import { useQueries } from '@tanstack/react-query';
import type { App } from '../../../api/resources';
import { requestUpdate, type UpdatePlan } from '../../../api/updates';
import { useAction } from '../../../components/use-action';
import { t } from '../../../texts/texts';
import { Button } from '../../../ui/button';
import { Fact, Facts } from '../../../ui/facts';
import { Mark } from '../../../ui/mark';
import { Sheet } from '../../../ui/sheet';
import { Failure, Loading } from '../../../ui/states';
import { appName } from '../status';
import { versionLines } from './plan-facts';
import { PLAN_QUERY } from './use-plan';

const texts = t.update.all;

function obstacleOf({ confirmations, grants, hazards, problems }: UpdatePlan): string | undefined {
  if (confirmations?.[0]) return confirmations[0];
  return grants.length > 0 ? t.update.offer.asksMore : (hazards[0] ?? problems[0])?.message;
}

/** An app that is refused does not keep the others from being updated. */
async function updateEach(updates: { app: App; digest: string }[]): Promise<void> {
  const failures: string[] = [];
  const start = ({ app, digest }: (typeof updates)[number]) =>
    requestUpdate(app, { digest }).catch((error: Error) => failures.push(`${appName(app)}: ${error.message}`));
  await Promise.all(updates.map(start));
  if (failures.length > 0) throw new Error(failures.join('; '));
}

/** Updates every app whose plan needs no decision. */
export function UpdateAllSheet({ apps, onClose }: { apps: App[]; onClose: () => void }) {
  const plans = useQueries({
    queries: apps.map((app) => ({
      ...PLAN_QUERY,
      queryKey: ['update', app.metadata.uid],
      queryFn: () => requestUpdate(app, { dryRun: true }),
    })),
  });
  const rows = apps.map((app, index) => {
    const { data: plan, error } = plans[index] ?? {};
    return { app, plan, obstacle: plan ? obstacleOf(plan) : error?.message };
  });
  const ready = rows.flatMap(({ app, plan, obstacle }) => (plan && !obstacle ? { app, digest: plan.digest } : []));
  const action = useAction(() => updateEach(ready), onClose);
  const isWaiting = action.isAsked || plans.some(({ isPending }) => isPending);
  const unavailable = action.unavailable || (isWaiting ? t.configuration.wait : ready.length === 0 && texts.none);
  return (
    <Sheet isOpen onClose={onClose} title={texts.title} subtitle={texts.safety}>
      <Facts>
        {rows.map(({ app, plan, obstacle }) => (
          <Fact key={app.metadata.uid} label={appName(app)} note={obstacle ?? app.status?.available?.message}>
            {obstacle ? <Mark name="need">{texts.leftOut}</Mark> : plan ? versionLines(plan)[0] : <Loading lines={1} />}
          </Fact>
        ))}
      </Facts>
      {action.error && <Failure title={texts.failed} error={action.error} />}
      <div className="acts">
        <Button look="main" unavailable={action.error ? texts.failed : unavailable} onClick={() => action.run()}>
          {texts.confirm(ready.length)}
        </Button>
      </div>
    </Sheet>
  );
}
