import type { App, HomeNetwork, Route } from '../../api/resources';

/** Whether every way to the app is known to refuse visitors who are not at home. */
export function isAtHomeOnly(
  { permissions }: Pick<App['spec'], 'permissions'>,
  route?: Pick<Route, 'status'>,
  home?: Pick<HomeNetwork, 'status'>,
): boolean {
  const isGuarded = ({ reach }: { reach?: string | null }) => reach === 'Home' && home?.status?.summary === 'Ready';
  return route?.status?.atHomeOnly === true && !permissions?.hostNetwork && (permissions?.ports ?? []).every(isGuarded);
}
