import { useQuery } from '@tanstack/react-query';
import { lazy, Suspense, useCallback, useState } from 'react';
import { canUsePasskeys, signInWithPasskey } from '../../api/passkeys';
import {
  isSignInOnly,
  lacksSecondFactor,
  lastUser,
  needsSetup,
  rememberUser,
  signInWithPassword,
} from '../../api/sign-in';
import { LanguagePicker } from '../../components/language-picker';
import { useRequest } from '../../components/use-request';
import { accountName } from '../../lib/account-name';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Field } from '../../ui/field';
import { PasswordField } from '../../ui/password-field';
import { Failure, Loading } from '../../ui/states';
import { AdminForm } from './admin-form';
import { CodeField, CredentialForm, type CredentialFormProps, Refusal, VERBATIM } from './credential-form';
import { SignInFrame } from './frame';
import { Recovery } from './recovery';

const RestoreHome = lazy(() => import('./restore-home'));
const texts = t.signIn;

/** `isExpired`: the link that led here was no longer valid. */
export default function SignIn({ isExpired }: { isExpired: boolean }) {
  const setup = useQuery({ queryKey: ['needs-setup'], queryFn: needsSetup });
  const [isRecovering, setRecovering] = useState(false);
  const [restore, setRestore] = useState<'asked' | 'done'>();
  const onRestored = useCallback(() => void setup.refetch().then(() => setRestore('done')), [setup.refetch]);
  if (restore === 'asked') {
    return (
      <Suspense>
        <RestoreHome onBack={() => setRestore(undefined)} onRestored={onRestored} />
      </Suspense>
    );
  }
  if (isRecovering) return <Recovery onBack={() => setRecovering(false)} />;
  return (
    <SignInFrame title={texts.title}>
      {isExpired && <Failure title={texts.expiredLink} />}
      {restore === 'done' && <p role="status">{setup.data ? t.backups.firstRun.noAdmin : t.backups.firstRun.done}</p>}
      {setup.isPending && <Loading />}
      {setup.data && (
        <>
          <p className="soft">{texts.setup.text}</p>
          <AdminForm needsCode />
          {!restore && (
            <p className="small soft">
              {t.backups.firstRun.offer}{' '}
              <Button look="link" onClick={() => setRestore('asked')}>
                {t.backups.firstRun.title}
              </Button>
            </p>
          )}
        </>
      )}
      {!setup.isPending && !setup.data && (
        <>
          <PasswordForm />
          {canUsePasskeys() && <PasskeyButton />}
          <p className="small soft">
            {texts.forgot}{' '}
            {!isSignInOnly() && (
              <Button look="link" onClick={() => setRecovering(true)}>
                {texts.useRecovery}
              </Button>
            )}
          </p>
        </>
      )}
      <LanguagePicker />
    </SignInFrame>
  );
}

function PasswordForm() {
  const [user, setUser] = useState(lastUser);
  const [needsCode, setNeedsCode] = useState(false);
  const forget = () => {
    rememberUser(null);
    setUser(null);
    setNeedsCode(false);
  };
  const send: CredentialFormProps['send'] = (value) =>
    signInWithPassword(user?.name ?? accountName(value('user')), value('password'), value('code')).catch((error) => {
      if (lacksSecondFactor(error)) setNeedsCode(true);
      throw error;
    });
  return (
    <CredentialForm
      key={user?.name}
      button={texts.submit}
      wrong={needsCode ? texts.wrongCode : texts.wrong}
      send={send}
    >
      {(problem) => (
        <>
          {user ? (
            <div className="last-user">
              <span className="avatar" aria-hidden="true">
                {[...user.displayName][0]?.toUpperCase()}
              </span>
              <b>{user.displayName}</b>
              <input hidden readOnly autoComplete="username" value={user.name} />
              <Button look="link" onClick={forget}>
                {texts.notYou}
              </Button>
            </div>
          ) : (
            <Field {...VERBATIM} name="user" label={texts.name} autoComplete="username" autoFocus />
          )}
          <PasswordField name="password" label={texts.password} autoComplete="current-password" autoFocus={!!user} />
          {needsCode && <CodeField autoFocus hint={problem('secondFactor') && texts.codeHint} />}
        </>
      )}
    </CredentialForm>
  );
}

function PasskeyButton() {
  const { mutate, error, isPending } = useRequest({ mutationFn: signInWithPasskey });
  return (
    <>
      {error && <Refusal error={error} wrong={texts.unknownPasskey} />}
      <Button unavailable={isPending && texts.working} onClick={() => mutate()}>
        {texts.passkey}
      </Button>
    </>
  );
}
