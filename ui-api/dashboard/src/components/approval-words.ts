/** What needs an approval, and its title. Pure. */
import type { Issue } from '../api/overview';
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

/** Says what is granted. Somebody who cannot approve it gets no such title. */
export function approvalTitle({ cause, fixes }: Issue, name: string): string | undefined {
  if (!cause || !fixes.some(({ id }) => id === 'Approve')) return undefined;
  const { kind, namespace, name: objectName } = cause.object;
  const isDashboard = kind === 'Exposure' && namespace === 'system' && objectName === 'dashboard';
  return t.approvals.titles[kind]?.(isDashboard ? t.exposure.theDashboard : name);
}
