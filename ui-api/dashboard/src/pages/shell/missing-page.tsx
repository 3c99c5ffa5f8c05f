/** A page whose script could not be downloaded, because the server is away or was upgraded. */
import { useEffect } from 'react';
import { t } from '../../texts/texts';
import { Empty } from '../../ui/states';

const RELOADED_AT = 'hearth-reloaded-at';
const RETRY_INTERVAL = 2000;
/** A script that keeps failing while the server answers must not reload the page all the time. */
const RELOAD_PAUSE = 30_000;

/** On a browser's own error the router would reload at once, and the browser's error page would replace the dashboard. */
export class MissingScript extends Error {}

/** Browsers have different words for it. */
export const isMissingScript = (error: unknown) =>
  error instanceof MissingScript ||
  (error instanceof TypeError && /dynamically imported module|module script failed/.test(error.message));

export function rethrowForRouter(error: unknown): never {
  throw isMissingScript(error) ? new MissingScript() : error;
}

/** Browsers remember a failed import, so only a reload helps. */
async function reloadIfServed(signal: AbortSignal): Promise<void> {
  if (Date.now() - Number(sessionStorage.getItem(RELOADED_AT)) < RELOAD_PAUSE) return;
  const { ok } = await fetch('/', { headers: { Accept: 'text/html' }, cache: 'no-store', signal });
  if (!ok) return;
  sessionStorage.setItem(RELOADED_AT, String(Date.now()));
  location.reload();
}

export function MissingPage() {
  useEffect(() => {
    const stop = new AbortController();
    const retry = () => void reloadIfServed(stop.signal).catch(() => undefined);
    const timer = setInterval(retry, RETRY_INTERVAL);
    retry();
    return () => {
      clearInterval(timer);
      stop.abort();
    };
  }, []);
  return <Empty title={t.shell.away.page}>{t.shell.away.pageHint}</Empty>;
}
