import { lazy, Suspense } from 'react';
import { MAIN, useFurtherMachines } from '../../../api/machines';
import type { App } from '../../../api/resources';

const Placement = lazy(() => import('./placement'));

/** A home with one machine neither shows nor loads it. */
export function PlacementFact({ app }: { app: App }) {
  const hasSeveral = useFurtherMachines().length > 0 || (app.spec.node ?? MAIN) !== MAIN;
  return <Suspense>{hasSeveral && <Placement app={app} />}</Suspense>;
}
