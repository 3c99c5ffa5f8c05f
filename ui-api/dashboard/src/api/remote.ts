/** Remote access: WireGuard with people's devices, and Tailscale. */
import { accountName } from '../lib/account-name';
import { confirmPassword } from './account';
import { request } from './client';
import { useObjects } from './live';
import { collectionPath, objectPath, type RemoteAccess, type RemoteDevice } from './resources';

type Spec = RemoteAccess['spec'];
/** `null` turns a network off. */
type Change = { [Network in keyof Spec]?: Partial<Spec[Network]> | null };

export function useRemoteAccess(): { access?: RemoteAccess; isComplete: boolean } {
  const { items, isComplete } = useObjects<RemoteAccess>('remoteaccesses');
  return { access: items[0], isComplete };
}

export const useDevices = () => useObjects<RemoteDevice>('remotedevices');

/** Creates, changes or deletes the one object, since it exists only while a network is on. */
export function changeRemoteAccess(spec: Change, stored?: RemoteAccess): Promise<unknown> {
  if (!stored) {
    const body = { apiVersion: 'hearth.dev/v1', kind: 'RemoteAccess', metadata: { name: 'home' }, spec };
    return request(collectionPath('remoteaccesses'), { method: 'POST', body });
  }
  const path = objectPath('remoteaccesses', stored.metadata);
  if (!Object.values({ ...stored.spec, ...spec }).some(Boolean)) return request(path, { method: 'DELETE' });
  return request(path, { method: 'PATCH', contentType: 'application/merge-patch+json', body: { spec } });
}

export async function addDevice(
  namespace: string,
  displayName: string,
  publicKey: string,
  password: string,
): Promise<RemoteDevice> {
  const confirmation = await confirmPassword(password);
  const { items } = await request<{ items: RemoteDevice[] }>(collectionPath('remotedevices', namespace));
  const base = accountName(displayName) || 'device';
  const names = [base, ...items.map((_, index) => `${base}-${index + 2}`)];
  const metadata = { name: names.find((name) => items.every((other) => other.metadata.name !== name)) };
  const body = { apiVersion: 'hearth.dev/v1', kind: 'RemoteDevice', metadata, spec: { displayName, publicKey } };
  return request(collectionPath('remotedevices', namespace), { method: 'POST', body, confirmation });
}

export function removeDevice({ metadata }: RemoteDevice): Promise<unknown> {
  return request(objectPath('remotedevices', metadata), { method: 'DELETE' });
}
