/** The buttons for an update whose trial on a copy is waiting for a decision. */
import type { App } from '../../../api/resources';
import { useAction } from '../../../components/use-action';
import { t } from '../../../texts/texts';
import { Button } from '../../../ui/button';
import { Failure } from '../../../ui/states';
import { patchApp } from '../actions';

const texts = t.update.trial;

export function TrialDecision({ app }: { app: App }) {
  const trial = app.status?.update?.trial;
  const accept = useAction((id: string) =>
    patchApp(app, { metadata: { annotations: { 'hearth.dev/trial-accepted': id } } }),
  );
  if (!trial?.awaitsDecisionSince) return null;
  return (
    <>
      <p>{trial.message ?? texts.passed}</p>
      <p>{texts.decide}</p>
      <div className="acts">
        {trial.url && (
          <a href={trial.url} target="_blank" rel="noreferrer">
            {texts.open}
          </a>
        )}
        <Button look="main" unavailable={accept.unavailable} onClick={() => accept.run(trial.id)}>
          {texts.install}
        </Button>
      </div>
      {accept.error && <Failure title={t.update.plan.failed} error={accept.error} />}
    </>
  );
}
