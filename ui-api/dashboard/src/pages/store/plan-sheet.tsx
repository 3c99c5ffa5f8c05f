/** A question is a plan: what the app would get, with every conflict solved, and one button. */

import { useDebouncedValue } from '@mantine/hooks';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import { type FieldProblem, RequestError } from '../../api/errors';
import { usePackages, type Verdict, verdictOf } from '../../api/packages';
import { type InstallPlan, install, loadPlan, type PlanRequest } from '../../api/plan';
import { isMember } from '../../api/role';
import { useApprovalStep, useTakesApprovals } from '../../components/approval-step';
import { mayNeedApproval } from '../../components/approval-words';
import { useAction } from '../../components/use-action';
import { AskAdmin } from '../../kinds/app/ask-admin';
import { ConversionNotes, sortNotes } from '../../kinds/app/conversion-notes';
import { Picture } from '../../kinds/app/picture';
import { DiskChoice } from '../../kinds/app/placement/disk-choice';
import { otherProblems, PlanProblems } from '../../kinds/app/plan-problems';
import { PlanQuestions } from '../../kinds/app/plan-questions';
import { appName } from '../../kinds/app/status';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Sheet } from '../../ui/sheet';
import { Failure, Loading } from '../../ui/states';
import { ApprovalWait } from '../disks/approval-wait';
import { FirstSignIn } from './first-sign-in';
import { PlanAddresses } from './plan-addresses';
import { shortageOf } from './plan-capacity';
import { PlanDirectories } from './plan-directories';
import { PlanFacts } from './plan-facts';
import { PlanMachine, plannedMachine } from './plan-machine';
import { isLoss, PlanLosses, PlanMainPort } from './plan-move';
import { useCopies } from './use-copies';

const texts = t.add.plan;

interface PlanSheetProps {
  wanted: PlanRequest;
  /** For an app that moves in, see `PlanLosses`. */
  onTogether?: (source: string) => void;
  onClose: () => void;
}

export function PlanSheet({ wanted, onTogether, onClose }: PlanSheetProps) {
  const [changes, setChanges] = useState<PlanRequest>({});
  const navigate = useNavigate();
  const copyOf = useCopies();
  const packages = usePackages(Boolean(wanted.package), Number.POSITIVE_INFINITY).data;
  const [lacksDisk, setLacksDisk] = useState(false);
  const [installed, setInstalled] = useState<InstallPlan>();
  // Not a new plan for every letter of an answer.
  const [answers] = useDebouncedValue(changes.answers, 300);
  const [mainPort] = useDebouncedValue(changes.mainPort, 600);
  const request = { ...wanted, ...changes, answers, mainPort };
  const {
    data: plan,
    error,
    isFetching,
  } = useQuery({
    queryKey: ['plan', request],
    queryFn: () => loadPlan(request),
    placeholderData: keepPreviousData,
    retry: false,
    gcTime: 0,
    enabled: !installed,
  });
  const goHome = () => void navigate({ to: paths.home }).then(onClose);
  const [isApproving, setApproving] = useState(false);
  const approval = useApprovalStep(() => (installed?.firstSignIn ? setApproving(false) : goHome()));
  const takesApprovals = useTakesApprovals();
  // The disks that it has added for volumes on another NAS are approved first, one after the other.
  const [newDisks, setNewDisks] = useState<string[]>([]);
  const proceed = (result: InstallPlan, disks: string[]) => {
    setNewDisks(disks);
    if (disks.length > 0) setInstalled(result);
    else if (takesApprovals && mayNeedApproval(result.app.spec.permissions)) {
      const { namespace, name } = result.app.metadata;
      setInstalled(result);
      setApproving(true);
      approval.begin({ kind: 'App', plural: 'apps', namespace, name });
    } else if (result.firstSignIn) setInstalled(result);
    else {
      setInstalled(undefined);
      goHome();
    }
  };
  const action = useAction(async (shown: InstallPlan) => {
    // Free memory changes, and with it the proposal.
    const node = shown.machines?.length ? plannedMachine(shown) : changes.node;
    const result = await install({ ...wanted, ...changes, node }, shown);
    const disks = (result.shares ?? []).filter(({ isNewDisk }) => isNewDisk && takesApprovals).map(({ disk }) => disk);
    if (wanted.import) onClose();
    else proceed(result, disks);
  });
  const [newDisk, ...laterDisks] = newDisks;
  if (installed && newDisk)
    return (
      <Sheet isOpen onClose={() => proceed(installed, [])} title={t.add.installNamed(appName(installed.app))}>
        <ApprovalWait key={newDisk} plural="disks" name={newDisk} onEnd={() => proceed(installed, laterDisks)} />
      </Sheet>
    );
  if (installed && isApproving)
    return (
      <Sheet isOpen onClose={approval.end} title={t.add.installNamed(appName(installed.app))}>
        {approval.step}
      </Sheet>
    );
  if (installed) return <FirstSignIn plan={installed} onClose={goHome} />;
  const problems = error instanceof RequestError ? error.causes : plan ? otherProblems(plan) : [];
  const name = plan ? appName(plan.app) : '';
  const isChecking = isFetching || action.isAsked || mainPort !== changes.mainPort;
  const obstacle = isChecking ? texts.checking : plan?.problems.length !== 0 && texts.cannot;
  const copy = plan && !wanted.import && !action.isAsked && copyOf(wanted.package ?? plan.app.metadata.name);
  const item = packages?.find(({ metadata }) => metadata.name === wanted.package);
  const verdict = item ? verdictOf(item) : 'Works';
  // For an app that moves in, each change may stop something that works today.
  const folded = plan && !wanted.import ? sortNotes(plan).conversionNotes : [];
  const confirm = verdict === 'WillNotWork' ? t.add.verdict.installAnyway : t.add.installNamed(name);
  // The list itself may be scrolled out of sight.
  const granted = plan?.grants.filter(({ isGranted }) => isGranted).length ?? 0;
  const foot = (
    <>
      <p className="small soft">
        {granted > 0 && texts.granted(granted)} {texts.undo}
      </p>
      <AskAdmin name={wanted.package} />
      <Button
        look={verdict === 'WillNotWork' ? 'plain' : 'main'}
        unavailable={action.unavailable || obstacle || (lacksDisk && t.safety.disks.choose)}
        onClick={() => plan && action.run(plan)}
      >
        {wanted.import ? t.add.bring.confirm : confirm}
      </Button>
    </>
  );
  return (
    <Sheet
      isOpen
      onClose={onClose}
      title={plan ? texts.title(name) : t.add.install}
      subtitle={plan ? summaryOf(plan, verdict) : error ? texts.cannot : texts.checking}
      picture={
        plan && (
          <span className="stone low">
            <Picture name={plan.app.metadata.name} compose={plan.app.spec.compose} />
          </span>
        )
      }
      foot={plan && foot}
    >
      {copy && (
        <p className="second-copy">
          <b>{t.add.copy.exists(copy.name)}</b> {t.add.copy.starts}
        </p>
      )}
      {error && problems.length === 0 && <Failure title={texts.cannot} error={error} />}
      {action.error && <Failure title={texts.failed} error={action.error} />}
      {!plan && !error && <Loading lines={6} />}
      <PlanProblems problems={problems.filter((problem) => !plan || !(needsAdmin(problem) || isLoss(problem)))} />
      {plan?.losses && (
        <PlanLosses
          losses={plan.losses}
          accepted={changes.acceptLoss ?? []}
          onChange={(acceptLoss) => setChanges({ ...changes, acceptLoss })}
          onTogether={onTogether}
        />
      )}
      {plan && (
        <PlanQuestions
          questions={plan.questions}
          problems={plan.problems}
          answers={changes.answers ?? {}}
          onChange={(answers) => setChanges({ ...changes, answers })}
        />
      )}
      {plan && (
        <PlanMachine {...{ plan, request }} onChange={(node) => setChanges({ ...changes, node, storage: undefined })} />
      )}
      {plan?.directories && (
        <PlanDirectories
          directories={plan.directories}
          chosen={changes.adopt ?? {}}
          onChange={(adopt) => setChanges({ ...changes, adopt })}
        />
      )}
      {wanted.import && (plan || changes.mainPort || mainPort) && (
        <PlanMainPort
          plan={plan}
          chosen={changes.mainPort}
          // With another port, the app requests other ones, and has other further pages.
          onChange={(port) => setChanges({ ...changes, mainPort: port, grants: undefined, leaveOut: undefined })}
        />
      )}
      {wanted.import && plan && (
        <PlanAddresses plan={plan} chosen={changes} onChange={(choices) => setChanges({ ...changes, ...choices })} />
      )}
      {plan && (
        <PlanFacts
          plan={plan}
          folded={folded}
          onRename={(newName) => setChanges({ ...changes, name: newName })}
          onAccess={(access) => setChanges({ ...changes, access })}
          onGrant={(id, isGranted) => setChanges({ ...changes, grants: { ...changes.grants, [id]: isGranted } })}
        />
      )}
      {plan && !isMember() && (
        <DiskChoice
          machine={plannedMachine(plan)}
          disk={changes.storage ?? plan.app.spec.storage}
          onChange={(storage) => setChanges({ ...changes, storage })}
          onUndecided={setLacksDisk}
        />
      )}
      <ConversionNotes notes={folded} />
    </Sheet>
  );
}

/** The row of the permission explains this problem. */
const needsAdmin = ({ field }: FieldProblem) => isMember() && field?.startsWith('grants.');

/** The first line says whether it works out. */
function summaryOf(plan: InstallPlan, verdict: Verdict): string {
  const { problems, conflicts, questions } = plan;
  if (problems.some(needsAdmin)) return texts.needsAdmin;
  if (problems.length > 0 && problems.every(isLoss)) return t.add.bring.cutsOff;
  if (problems.length > 0) return otherProblems(plan).length > 0 ? texts.cannot : texts.needsAnswers;
  const shortage = shortageOf(plan);
  if (verdict === 'WillNotWork') return `${t.add.verdict.names[verdict]}.`;
  if (shortage) return shortage;
  if (verdict === 'Limited') return `${t.add.verdict.names[verdict]}.`;
  if (plan.warnings.length > 0) return texts.warns(plan.warnings.length);
  if (conflicts.length > 0) return texts.solved(conflicts.length);
  return questions.length > 0 ? texts.asks(questions.length) : texts.fits;
}
