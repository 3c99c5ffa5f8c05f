import { useEffect } from 'react';
import { openedBundle } from '../../api/bundle';
import { useConnection } from '../../api/live';

/** Whether the server would send other scripts than this page runs. Their names contain a hash. */
async function isOutdated(): Promise<boolean> {
  const script = document.querySelector('script[type="module"][src]')?.getAttribute('src');
  const response = await fetch('/', { headers: { Accept: 'text/html' }, cache: 'no-store' });
  return response.ok && !!script && !(await response.text()).includes(script);
}

const reloadIf = (isNeeded: boolean) => isNeeded && location.reload();

/** Loads the page again after Hearth was upgraded, which always interrupts the live connection. */
export function useCurrentVersion(): void {
  const { isLive } = useConnection();
  useEffect(() => {
    // If the server does not answer, the connection is lost again, and the next one asks again.
    if (isLive && !openedBundle()) isOutdated().then(reloadIf, () => undefined);
  }, [isLive]);
}
