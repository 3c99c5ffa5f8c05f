import { useRouter } from '@tanstack/react-router';
import { useEffect } from 'react';
import { canVisit, paths } from '../../paths';

/** Other pages are loaded when the pointer reaches their link, which saves no time on a phone. */
const MOST_VISITED = [paths.store, paths.files, paths.health];
/** Safari has no idle callbacks. */
const PAUSE_MS = 300;

const idle = () =>
  new Promise((resolve) =>
    'requestIdleCallback' in window ? requestIdleCallback(resolve) : setTimeout(resolve, PAUSE_MS),
  );

/** Downloads the most visited pages while the browser has nothing to do. Browsers remember a failure, so the server must answer. */
export function usePreloadedPages(isReady: boolean): void {
  const router = useRouter();
  useEffect(() => {
    let isWanted = isReady;
    const preload = async () => {
      for (const to of MOST_VISITED.filter(canVisit)) {
        await idle();
        if (isWanted) await router.preloadRoute({ to });
      }
    };
    void preload();
    return () => {
      isWanted = false;
    };
  }, [router, isReady]);
}
