/** What needs an approval, and its title. Pure. */
import type { Fix, Issue } from '../api/overview';
import { t } from '../texts/texts';

interface Permissions {
  hostNetwork?: boolean | null;
  capabilities?: unknown[] | null;
  devices?: { path: string }[] | null;
}

/** Whether the agent may ask about these permissions of an app. It only decides whether a sheet waits for that. */
export function mayNeedApproval(permissions?: Permissions | null): boolean {
  const { hostNetwork, capabilities, devices } = permissions ?? {};
  return Boolean(hostNetwork || capabilities?.length || devices?.some(({ path }) => path.startsWith('/dev/bus/usb')));
}

/** Whether the names of all its privileges begin so. One without parameters is a bare name. */
function isOnlyAbout(prefix: string, { request }: Fix): boolean {
  const grants = (request?.body as { grants?: { privilege: string | object }[] } | undefined)?.grants ?? [];
  const names = grants.flatMap(({ privilege }) => (typeof privilege === 'string' ? privilege : Object.keys(privilege)));
  return names.length > 0 && names.every((name) => name.startsWith(prefix));
}

/** Says what is granted. Somebody who cannot approve it gets no such title. */
export function approvalTitle({ cause, fixes }: Issue, name: string): string | undefined {
  const fix = fixes.find(({ id }) => id === 'Approve');
  if (!cause || !fix) return undefined;
  const { kind, namespace, name: objectName } = cause.object;
  if (isOnlyAbout('Relay', fix)) return t.approvals.relay;
  if (isOnlyAbout('Ipv6', fix)) return t.approvals.ipv6;
  const isDashboard = kind === 'Exposure' && namespace === 'system' && objectName === 'dashboard';
  return t.approvals.titles[kind]?.(isDashboard ? t.exposure.theDashboard : name);
}
