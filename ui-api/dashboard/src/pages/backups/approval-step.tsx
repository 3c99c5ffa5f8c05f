/** Asks for an approval inside the sheet that has caused it. */
import { applyFix, useOverview } from '../../api/overview';
import { type Resource, refKey } from '../../api/resources';
import { GrantList } from '../../components/grant-list';
import { MachineApproval } from '../../components/machine-approval';
import { t } from '../../texts/texts';
import { PasswordField } from '../../ui/password-field';
import { Loading } from '../../ui/states';
import { CredentialForm } from '../sign-in/credential-form';

const texts = t.issues.approval;

interface ApprovalStepProps {
  object: Resource<unknown, unknown>;
  /** What was wrong with the password that the step before has sent. */
  refusal?: string;
}

export function ApprovalStep({ object: { kind, metadata }, refusal }: ApprovalStepProps) {
  const key = refKey({ kind, name: metadata.name });
  const issue = useOverview()?.issues.find(({ cause }) => cause && refKey(cause.object) === key);
  if (issue?.reason === 'ApprovalOnMachine') return <MachineApproval machine={issue.params.machine ?? ''} />;
  const { request, granted = [] } = issue?.fixes.find(({ id }) => id === 'Approve') ?? {};
  if (!request) return <Loading />;
  return (
    // Other grants must not inherit the typed password.
    <CredentialForm
      key={JSON.stringify(request)}
      button={texts.button}
      send={(value) => applyFix(request, value('approval'))}
    >
      {(problem) => (
        <div className="approval">
          <p>{texts.why}</p>
          <GrantList request={request} sentences={granted} />
          <ApprovalPassword autoFocus problem={problem('password') ?? refusal} />
        </div>
      )}
    </CredentialForm>
  );
}

export function ApprovalPassword(props: { problem?: string; autoFocus?: boolean }) {
  return (
    <PasswordField
      {...props}
      name="approval"
      autoComplete="current-password"
      label={texts.password}
      hint={texts.hint}
    />
  );
}
