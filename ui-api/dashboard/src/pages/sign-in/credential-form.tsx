/** A form that works without the live connection. Its values are read when it is sent, so password managers can fill it. */

import type { ComponentProps, ReactNode } from 'react';
import { isStatus, RequestError } from '../../api/errors';
import { useRequest } from '../../components/use-request';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Field } from '../../ui/field';
import { PasswordField } from '../../ui/password-field';
import { Failure } from '../../ui/states';
import './sign-in.css';

const texts = t.signIn;

/** For names and codes, which phones must not correct. */
export const VERBATIM = { autoCapitalize: 'none', autoCorrect: 'off', spellCheck: false, required: true };

export interface CredentialFormProps {
  /** `value` reads a field by its name. */
  send: (value: (name: string) => string) => Promise<unknown>;
  button: string;
  /** Whether the button destroys something. */
  isRisky?: boolean;
  /** Shown while a slow request is under way. */
  busy?: string;
  /** What it means if the server does not accept the credentials. */
  wrong?: string;
  /** `problem` is what the server says about a field. */
  children: (problem: (field: string) => string | undefined) => ReactNode;
}

export function CredentialForm({ send, button, isRisky, busy, wrong, children }: CredentialFormProps) {
  const { mutate, error, isPending, isSuccess } = useRequest({
    mutationFn: (data: FormData) => send((name) => String(data.get(name) ?? '')),
    gcTime: 0,
  });
  const causes = error instanceof RequestError ? error.causes : [];
  const shown: string[] = [];
  const fields = children((name) => {
    const message = causes.find(({ field }) => field.startsWith(name))?.message;
    if (!message) return undefined;
    shown.push(message);
    return `${message.charAt(0).toUpperCase()}${message.slice(1).replaceAll('`', '"').replace(/\.$/, '')}.`;
  });
  const isBusy = isPending || isSuccess;
  return (
    <form
      className="credentials"
      onSubmit={(event) => {
        event.preventDefault();
        if (!isBusy) mutate(new FormData(event.currentTarget));
      }}
    >
      {fields}
      {shown.length === 0 && error && <Refusal error={error} wrong={wrong} />}
      <Button type="submit" look={isRisky ? 'risk' : 'main'} unavailable={isBusy && texts.working}>
        {button}
      </Button>
      {busy && (
        <p className="small soft" role="status">
          {isBusy && busy}
        </p>
      )}
    </form>
  );
}

export function Refusal({ error, wrong }: { error: Error; wrong?: string }) {
  if (wrong && isStatus(error, 401)) return <Failure title={wrong} />;
  if (error instanceof RequestError && error.retryAfterSeconds)
    return <Failure title={texts.wait(error.retryAfterSeconds)} />;
  if (error.name === 'NotAllowedError') return <Failure title={texts.noPasskey} />;
  if (error.name === 'InvalidStateError') return <Failure title={texts.samePasskey} />;
  return <Failure title={texts.failed} error={error} />;
}

/** For the code of an authenticator app. */
export function CodeField(props: Omit<ComponentProps<typeof Field>, 'label'>) {
  return (
    <Field {...VERBATIM} name="code" {...props} label={texts.code} inputMode="numeric" autoComplete="one-time-code" />
  );
}

export function NewPassword({ label = texts.password, problem }: { label?: string; problem?: string }) {
  return (
    <PasswordField {...{ label, problem }} name="password" hint={texts.passwordHint} autoComplete="new-password" />
  );
}
