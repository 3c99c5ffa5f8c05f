/** A backup or a restore that is under way. */
import type { ReactNode } from 'react';
import { removeRun } from '../../api/backup-targets';
import { useOverview } from '../../api/overview';
import { type Resource, refKey } from '../../api/resources';
import { FixButton } from '../../components/fix-button';
import { issueTitle } from '../../components/issue-words';
import { MachineApproval } from '../../components/machine-approval';
import { useAction } from '../../components/use-action';
import { Row } from '../../kinds/app/updates/rows';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Mark } from '../../ui/mark';
import { ProgressBar } from '../../ui/progress';
import { Sheet } from '../../ui/sheet';
import { Failure } from '../../ui/states';
import { type Run, runProgress } from './status';
import { useItems } from './use-items';

const texts = t.backups;

export function RunRow({ run, title, children }: { run: Run; title: string; children?: ReactNode }) {
  const { text, done } = runProgress(run, useItems().nameOf);
  const needsApproval = run.status?.reason === 'ApprovalRequired';
  const actions = (
    <>
      {needsApproval && <ApprovalButton object={run} />}
      <RemoveRunButton run={run} label={texts.run.stop} about={title} />
    </>
  );
  return (
    <Row icon={<Mark name={needsApproval ? 'need' : 'busy'} />} title={title} actions={actions}>
      <p>{needsApproval ? texts.approval.advice : text}</p>
      <ProgressBar done={done} label={title} />
      {children}
    </Row>
  );
}

export function RemoveRunButton({ run, label, about }: { run: Run; label: string; about: string }) {
  const { run: remove, unavailable, error, reset } = useAction(() => removeRun(run));
  return (
    <>
      <Button
        look="plain"
        unavailable={unavailable || (!!run.metadata.deletionTimestamp && t.shell.asked(label))}
        onClick={() => remove()}
      >
        {label}
        <span className="sr">: {about}</span>
      </Button>
      {error && (
        <Sheet isOpen onClose={reset} title={about}>
          <Failure title={texts.failed} error={error} />
        </Sheet>
      )}
    </>
  );
}

/** The server's overview knows what there is to approve. */
export function ApprovalButton({ object: { kind, metadata } }: { object: Resource<unknown, unknown> }) {
  const key = refKey({ kind, name: metadata.name });
  const issue = useOverview()?.issues.find(({ cause }) => cause && refKey(cause.object) === key);
  if (issue?.reason === 'ApprovalOnMachine') return <MachineApproval machine={issue.params.machine ?? ''} />;
  const fix = issue?.fixes.find(({ id }) => id === 'Approve');
  return issue && fix ? <FixButton look="main" fix={fix} title={issueTitle(issue)} /> : null;
}
