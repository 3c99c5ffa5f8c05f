/** Shows what an approval grants, and sends it with an admin's password. */

import { type ComponentProps, useEffect, useRef } from 'react';
import {
  FURTHER_APPROVALS,
  findRefusal,
  forgetPassword,
  KEPT_MINUTES,
  keepPassword,
  takePassword,
  useApprovalsLeft,
} from '../api/approval-password';
import { applyFix, type FixRequest } from '../api/overview';
import { useCurrentUser } from '../api/session';
import { t } from '../texts/texts';
import { Button } from '../ui/button';
import { PasswordField } from '../ui/password-field';
import { Failure, Loading } from '../ui/states';
import { ApprovalResetNote } from './approval-reset-note';
import { grantsOf, useGrantLines } from './grant-lines';
import { useConnectionReason } from './use-action';
import { useRequest } from './use-request';
import './approve-button.css';

const texts = t.issues.approval;

interface ApprovalFormProps {
  request: FixRequest;
  /** One sentence for each grant. */
  grants: string[];
  /** What was wrong with the password that the step before has sent. */
  refusal?: string;
  onSend?: () => void;
  onApproved?: () => void;
}

export function ApprovalForm(props: ApprovalFormProps) {
  const lines = useGrantLines(props.request, props.grants);
  if (!lines) return <Loading />;
  // Other grants must inherit neither the typed password nor the focus on the button.
  return <FormOfGrants key={JSON.stringify(props.request)} {...props} grants={lines} />;
}

function FormOfGrants({ request, grants, refusal, onSend, onApproved }: ApprovalFormProps) {
  const form = useRef<HTMLFormElement>(null);
  const field = useRef<HTMLInputElement>(null);
  const isErasure = grantsOf(request).some(({ privilege }) => privilege.Erase);
  const left = useApprovalsLeft();
  // The password is no variable of the mutation, since the query cache keeps those.
  const { mutate, data, error, isIdle, isPending } = useRequest({
    mutationFn: async () => {
      const typed = field.current?.value;
      const password = typed ?? takePassword();
      // The time has run out since the form was drawn, which now asks for the password.
      if (password === undefined) return false;
      onSend?.();
      await applyFix(request, password);
      if (typed !== undefined) keepPassword(typed);
      return true;
    },
    onSuccess: (isApproved) => isApproved && onApproved?.(),
    onError: (failure) => findRefusal(failure) && forgetPassword(),
  });
  const isBusy = isPending || data === true;
  const asksPassword = useSteady(isErasure || left === 0, isBusy);
  const problem = isIdle ? refusal : findRefusal(error);
  const unavailable = useConnectionReason() || (isBusy && t.shell.asked(texts.button));
  // Never the button: the key that has sent the step before must not approve what nobody has read.
  useEffect(() => {
    (asksPassword ? field : form).current?.focus();
  }, [asksPassword]);
  return (
    <form
      ref={form}
      tabIndex={-1}
      className="approval"
      onSubmit={(event) => {
        event.preventDefault();
        if (!unavailable) mutate();
      }}
    >
      <p>{texts.why}</p>
      <ul>
        {grants.map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
      {asksPassword ? (
        <ApprovalPassword ref={field} data-autofocus {...{ problem, isErasure }} />
      ) : (
        <p className="small soft">
          {t.approvals.kept(Math.max(left, 1))}{' '}
          <Button look="link" onClick={forgetPassword}>
            {t.approvals.forget}
          </Button>
        </p>
      )}
      {error && !problem && <Failure title={texts.failed} error={error} />}
      <div className="acts">
        <Button look={isErasure ? 'risk' : 'main'} type="submit" unavailable={unavailable}>
          {texts.button}
        </Button>
      </div>
    </form>
  );
}

/** Keeps the earlier value while it is held, so that the form does not change under a running request. */
function useSteady<T>(value: T, isHeld: boolean): T {
  const steady = useRef(value);
  if (!isHeld) steady.current = value;
  return steady.current;
}

interface ApprovalPasswordProps extends ComponentProps<'input'> {
  problem?: string;
  isErasure?: boolean;
}

export function ApprovalPassword({ isErasure, ...field }: ApprovalPasswordProps) {
  const left = useApprovalsLeft();
  const note = isErasure && left > 0 ? t.approvals.erasingAsks : t.approvals.keeps(KEPT_MINUTES, FURTHER_APPROVALS);
  const { name, hasAccount } = useCurrentUser();
  return (
    <>
      <PasswordField
        {...field}
        name="approval"
        autoComplete="current-password"
        label={texts.password}
        hint={`${texts.hint} ${note}`}
      />
      {field.problem && (
        <ApprovalResetNote text={t.remedies.approvalPassword.own} username={hasAccount ? name : 'NAME'} />
      )}
    </>
  );
}
