/** All that a visitor from the internet sees of the dashboard if only apps are exposed. It needs no live connection. */

import { Outlet, useLocation } from '@tanstack/react-router';
import { endSession, loadSessions } from '../../api/session';
import { useRequest } from '../../components/use-request';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Failure, Loading } from '../../ui/states';
import { SignInFrame } from './frame';
import SignIn from './sign-in';
import { useSession } from './use-session';

export default function Away() {
  const { user, error, refetch } = useSession(false);
  const { pathname } = useLocation();
  if (user === null) return <SignIn isExpired={false} />;
  if (user && (pathname === paths.home || pathname === paths.account))
    return <SignedIn name={user.displayName ?? user.name} />;
  return (
    <main className="page">
      {user && <Outlet />}
      {!user &&
        (error ? <Failure title={t.shell.offline} error={error} onRetry={() => void refetch()} /> : <Loading />)}
    </main>
  );
}

function SignedIn({ name }: { name: string }) {
  const signOut = useRequest({
    mutationFn: async () => Promise.all((await loadSessions()).filter(({ current }) => current).map(endSession)),
    onSuccess: () => location.reload(),
  });
  return (
    <SignInFrame title={t.exposure.signedIn(name)}>
      <p className="soft">{t.exposure.atHomeOnly}</p>
      {signOut.error && <Failure title={t.signIn.failed} error={signOut.error} />}
      <Button onClick={() => signOut.mutate()}>{t.account.end}</Button>
    </SignInFrame>
  );
}
