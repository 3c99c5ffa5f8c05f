/** The channels through which Hearth tells people about issues. */
import type { Responses } from './bodies';
import { request } from './client';
import { useObjects } from './live';
import { collectionPath, type NotificationChannel, objectPath } from './resources';
import { removeSecret, saveSecret, secretOf } from './secrets';

export const TRANSPORTS = ['ntfy', 'mail', 'webhook', 'heartbeat'] as const;
export type Transport = (typeof TRANSPORTS)[number];
export type ChannelSpec = NotificationChannel['spec'];
type Name = { namespace: string; name: string };

const PLURAL = 'notificationchannels';
const secretName = (name: string) => `notify-${name}`;

export const useChannels = () => useObjects<NotificationChannel>(PLURAL);

export const transportOf = (spec: ChannelSpec): Transport => TRANSPORTS.find((name) => spec[name]) ?? 'ntfy';

/** Creates a channel, or changes `stored`. Without `credentials` it keeps those that it has. */
export async function saveChannel(
  { namespace, name }: Name,
  spec: ChannelSpec,
  credentials?: Record<string, string>,
  stored?: NotificationChannel,
): Promise<void> {
  const secret = credentials ? secretName(name) : stored?.spec.credentials;
  // A new status must not make the change a conflict.
  const latest = stored && (await request<NotificationChannel>(objectPath(PLURAL, stored.metadata)));
  const metadata = { ...latest?.metadata, namespace, name };
  const body = {
    apiVersion: 'hearth.dev/v1',
    kind: 'NotificationChannel',
    metadata,
    spec: { ...spec, credentials: secret },
  };
  const [path, method] = stored ? [objectPath(PLURAL, metadata), 'PUT'] : [collectionPath(PLURAL, namespace), 'POST'];
  if (credentials) {
    // A refused channel must not leave its Secret behind.
    await request(`${path}?dryRun=All`, { method, body });
    await removeSecret({ namespace, name: secretName(name) });
    await saveSecret(secretOf(secretName(name), namespace, credentials));
  }
  await request(path, { method, body });
}

export async function removeChannel({ metadata, spec }: NotificationChannel): Promise<void> {
  await request(objectPath(PLURAL, metadata), { method: 'DELETE' });
  const name = secretName(metadata.name);
  if (spec.credentials === name) await removeSecret({ namespace: metadata.namespace, name });
}

/** Fails with the reason if the channel's server has not accepted the message. */
export async function testChannel(channel: { metadata: { namespace?: string; name: string } }): Promise<void> {
  const { namespace = '', name } = channel.metadata;
  const path = `/hearth/v1/notifications/${encodeURIComponent(namespace)}/${encodeURIComponent(name)}/test`;
  const { failure } = await request<Responses['TestResult']>(path, { method: 'POST', body: {} });
  if (failure) throw new Error(failure);
}
