/** An app behind the sign-in, or one that uses OpenID Connect, sends browsers here. They return to it with a one-time code. */
import { useQuery } from '@tanstack/react-query';
import { useEffect } from 'react';
import { requestAppUrl } from '../../api/app-access';
import { openedBundle } from '../../api/bundle';
import { isStatus } from '../../api/errors';
import { type OidcCode, requestOidcCode } from '../../api/oidc';
import { useCurrentUser } from '../../api/session';
import { useTitle } from '../../components/use-title';
import { objectName } from '../../lib/object-name';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Failure, Loading } from '../../ui/states';

const texts = t.access.open;

async function requestCode(): Promise<OidcCode> {
  const oidc = new URLSearchParams(location.search).get('oidc');
  if (oidc) return requestOidcCode(oidc);
  // The server never sees the fragment of the app's page, but browsers keep it through each redirect.
  return { url: (await requestAppUrl(location.search)) + location.hash, app: '', needsConfirmation: false };
}

export default function OpenPage() {
  const { data, error, refetch } = useQuery({
    queryKey: ['app-url'],
    queryFn: requestCode,
    enabled: !openedBundle(),
    retry: false,
    gcTime: 0,
  });
  useEffect(() => {
    if (data && !data.needsConfirmation) location.replace(data.url);
  }, [data]);
  const isRefused = isStatus(error, 403);
  useTitle(isRefused ? texts.refused : texts.opening);
  if (isRefused) return <Refusal />;
  if (data?.needsConfirmation) return <Confirmation {...data} />;
  return (
    <>
      <h1>{texts.opening}</h1>
      {error ? <Failure title={texts.failed} error={error} onRetry={() => void refetch()} /> : <Loading />}
    </>
  );
}

/** Phones also open another program only after a tap. */
function Confirmation({ app, url }: OidcCode) {
  const { name, displayName } = useCurrentUser();
  const { confirm } = t.oidc;
  return (
    <>
      <h1>{confirm.title(objectName('App', app))}</h1>
      <p className="soft lead" style={{ overflowWrap: 'anywhere' }}>
        {confirm.text(url.split('?')[0] ?? url)}
      </p>
      <NextSteps href={url} label={confirm.continue(objectName('User', name, displayName))} />
    </>
  );
}

function Refusal() {
  return (
    <>
      <h1>{texts.refused}</h1>
      <p className="soft lead">{texts.refusedHint}</p>
      <NextSteps href={paths.home} label={t.shell.goHome} />
    </>
  );
}

function NextSteps({ href, label }: { href: string; label: string }) {
  return (
    <section className="acts">
      <a className="btn main" href={href}>
        {label}
      </a>
      <a className="btn plain" href={paths.account}>
        {texts.otherUser}
      </a>
    </section>
  );
}
