/** Looks for newer versions without installing them. */
import { useEffect, useState } from 'react';
import { catalogName } from '../../../api/packages';
import type { App } from '../../../api/resources';
import { useAction } from '../../../components/use-action';
import { serverNow } from '../../../lib/clock';
import { t } from '../../../texts/texts';
import { Button } from '../../../ui/button';
import { Mark } from '../../../ui/mark';
import { Empty, Failure } from '../../../ui/states';
import { patchApp } from '../actions';

const texts = t.update.check;
const REQUESTED_AT = 'hearth.dev/check-requested-at';

export function isChecking({ metadata, status }: App): boolean {
  const request = metadata.annotations?.[REQUESTED_AT];
  return request !== undefined && request !== status?.updateCheck?.requestedAt;
}

function requestCheck(app: App): Promise<App> {
  return patchApp(app, { metadata: { annotations: { [REQUESTED_AT]: serverNow().toISOString() } } });
}

export function CheckButton({ apps }: { apps: App[] }) {
  const check = useAction(() => Promise.all(apps.map(requestCheck)));
  return (
    <>
      <Button look="plain" unavailable={check.unavailable} onClick={() => check.run()}>
        {texts.action}
      </Button>
      <span role="status">{apps.some(isChecking) && <Mark name="busy">{texts.running}</Mark>}</span>
      {check.error && <Failure title={texts.failed} error={check.error} />}
    </>
  );
}

/** Asks the registries before it calls an app up to date: the last check may be hours old. */
export function FreshCheck({ app, isPlanning }: { app: App; isPlanning: boolean }) {
  const [earlier] = useState(app.metadata.annotations?.[REQUESTED_AT]);
  const { run, error } = useAction(() => requestCheck(app));
  useEffect(() => run(), [run]);
  const isWaiting = isPlanning || isChecking(app) || app.metadata.annotations?.[REQUESTED_AT] === earlier;
  const failure = error ?? (!isWaiting && app.status?.updateCheck?.error);
  if (failure) return <Failure title={texts.failed} error={failure} onRetry={() => run()} />;
  return (
    <div role="status">
      {isWaiting ? (
        <Mark name="busy">{texts.running}</Mark>
      ) : (
        <Empty title={texts.upToDate}>{!catalogName(app) && texts.ownFile}</Empty>
      )}
    </div>
  );
}
