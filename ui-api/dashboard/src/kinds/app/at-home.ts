import type { App, HomeNetwork, Route } from '../../api/resources';

/** Whether every way to the app is known to refuse visitors who are not at home. */
export function isAtHomeOnly(
  { metadata, spec: { permissions } }: { metadata?: App['metadata']; spec: Pick<App['spec'], 'permissions'> },
  route?: Pick<Route, 'status'>,
  home?: Pick<HomeNetwork, 'status'>,
): boolean {
  const isKeptOpen = Boolean(metadata?.annotations?.['hearth.dev/open-ports']);
  const isGuarded = ({ reach }: { reach?: string | null }) =>
    (reach ? reach === 'Home' : !isKeptOpen) && home?.status?.summary === 'Ready';
  return route?.status?.atHomeOnly === true && !permissions?.hostNetwork && (permissions?.ports ?? []).every(isGuarded);
}
