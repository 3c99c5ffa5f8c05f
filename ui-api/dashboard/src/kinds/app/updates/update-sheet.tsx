/** The plan of an update, to the newest version or to a new compose file, and the button that starts it. */

import { useState } from 'react';
import type { PlanRequest } from '../../../api/plan';
import type { App } from '../../../api/resources';
import { mayNeedApproval } from '../../../components/approval-words';
import { continueWithApproval } from '../../../components/continued-sheet';
import { PreviewList } from '../../../components/preview-list';
import { useAction } from '../../../components/use-action';
import { fieldName } from '../../../lib/field-name';
import { t } from '../../../texts/texts';
import { Button } from '../../../ui/button';
import { Choice, Tick } from '../../../ui/field';
import { Sheet } from '../../../ui/sheet';
import { Empty, Failure, Loading } from '../../../ui/states';
import { ComposeInput } from '../compose-input';
import { ConversionNotes } from '../conversion-notes';
import { otherProblems, PlanProblems } from '../plan-problems';
import { PlanQuestions } from '../plan-questions';
import { appName } from '../status';
import { FreshCheck } from './check';
import { Notes, UpdateFacts } from './plan-facts';
import { usePlan } from './use-plan';

const texts = t.update.plan;
const SOURCES = (['newest', 'file'] as const).map((value) => ({ value, label: texts.sources[value] }));
/** Fields of problems that the row about the database explains. */
const SHOWN_AS_FACTS = ['migrate', 'hazards'];

interface UpdateSheetProps {
  app: App;
  onClose: () => void;
}

export function UpdateSheet({ app, onClose }: UpdateSheetProps) {
  const [source, setSource] = useState<keyof typeof texts.sources>('newest');
  const [file, setFile] = useState<PlanRequest>();
  return (
    <Sheet isOpen onClose={onClose} title={texts.title(appName(app))} subtitle={texts.safety}>
      <div className="update-source">
        <Choice label={texts.source} options={SOURCES} value={source} onChange={setSource} />
      </div>
      {source === 'newest' && <Plan app={app} onClose={onClose} />}
      {source === 'file' && <ComposeInput action={texts.next} onPlan={setFile} />}
      {source === 'file' && file && <Plan app={app} file={file} onClose={onClose} />}
    </Sheet>
  );
}

function Plan({ app, file, onClose }: UpdateSheetProps & { file?: PlanRequest }) {
  const { proposal, error, refetch, isStale, decisions, decide } = usePlan(app, file);
  const [isPrepared, setPrepared] = useState(false);
  const action = useAction(async () => {
    await proposal?.apply?.();
    if (!proposal?.plan?.grants.some(({ isGranted, permissions }) => isGranted && mayNeedApproval(permissions))) return;
    const { namespace, name } = app.metadata;
    continueWithApproval({
      title: texts.title(appName(app)),
      object: { kind: 'App', plural: 'apps', namespace, name },
    });
  }, onClose);
  const planAgain = () => void refetch().then(action.reset);
  if (error) return <Failure title={texts.cannot} error={error} onRetry={planAgain} />;
  if (!proposal) return <Loading lines={4} />;
  const { plan, questions, problems, notes, conversionNotes } = proposal;
  if (!plan?.hasChanges && problems.length === 0 && !action.isAsked)
    return file ? <Empty title={t.update.check.upToDate} /> : <FreshCheck app={app} isPlanning={isStale} />;
  const needsConsent = !decisions.migrate && plan?.hazards.some(({ canMigrate }) => canMigrate);
  const unprepared = !isPrepared && Boolean(plan?.confirmations?.length) && texts.prepareFirst;
  const obstacle = (problems.length > 0 && (needsConsent ? texts.migrateFirst : texts.cannot)) || unprepared;
  const unavailable = action.unavailable || ((isStale || action.isAsked) && t.configuration.wait) || obstacle;
  return (
    <>
      {plan && (
        <UpdateFacts
          plan={plan}
          decisions={decisions}
          onDecide={decide}
          isPrepared={isPrepared}
          onPrepared={setPrepared}
        />
      )}
      <PlanProblems problems={otherProblems(proposal).filter(({ field }) => !SHOWN_AS_FACTS.includes(field))} />
      <PlanQuestions
        questions={questions}
        problems={problems}
        answers={decisions.answers}
        onChange={(answers) => decide({ answers })}
      />
      <Tick
        label={t.update.trial.request}
        hint={t.update.trial.requestHint}
        checked={decisions.tryOnCopy}
        onChange={(tryOnCopy) => decide({ tryOnCopy })}
      />
      <Notes notes={notes} />
      <ConversionNotes notes={conversionNotes} />
      {plan && plan.differences.length > 0 && (
        <details className="exact-changes">
          <summary>{texts.exact}</summary>
          <PreviewList preview={{ exists: true, effects: [], differences: plan.differences }} nameOf={fieldName} />
        </details>
      )}
      {action.error && <Failure title={texts.failed} error={action.error} onRetry={planAgain} />}
      <div className="sheet-foot">
        <p className="small soft">{obstacle || texts.away}</p>
        <Button look="main" unavailable={unavailable} onClick={() => action.run()}>
          {decisions.tryOnCopy ? t.update.trial.start : t.update.action(appName(app))}
        </Button>
      </div>
    </>
  );
}
