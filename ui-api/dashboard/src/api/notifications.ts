/** The channels through which Hearth tells people about issues. */
import { useQuery } from '@tanstack/react-query';
import type { Responses } from './bodies';
import { request } from './client';
import { useObjects } from './live';
import { collectionPath, type NotificationChannel, objectPath } from './resources';
import { loadSecretValue, removeSecret, saveSecret, secretOf } from './secrets';

export const TRANSPORTS = ['ntfy', 'mail', 'webhook', 'heartbeat'] as const;
export type Transport = (typeof TRANSPORTS)[number];
export type ChannelSpec = NotificationChannel['spec'];
type Name = { namespace: string; name: string };

const PLURAL = 'notificationchannels';
const secretName = (name: string) => `notify-${name}`;
const urlSecretName = (name: string) => `${secretName(name)}.url`;
const addressOf = (spec?: ChannelSpec) => spec?.ntfy ?? spec?.webhook ?? spec?.heartbeat;

export const CHANNEL_URLS = 'channel-url';

export const useChannels = () => useObjects<NotificationChannel>(PLURAL);

export const transportOf = (spec: ChannelSpec): Transport => TRANSPORTS.find((name) => spec[name]) ?? 'ntfy';

/** The URL of a channel, from its spec or from the Secret that the spec names. */
export function useChannelUrl(channel?: NotificationChannel) {
  const address = addressOf(channel?.spec);
  const secret = { namespace: channel?.metadata.namespace, name: address?.urlSecret ?? '' };
  const { data, isLoading } = useQuery({
    queryKey: [CHANNEL_URLS, secret],
    queryFn: () => loadSecretValue(secret, 'url'),
    enabled: !!secret.name,
    gcTime: 0,
  });
  return { url: address?.url ?? data, isLoading };
}

/** Creates a channel, or changes `stored`. Its URL goes into a Secret. Without `credentials` it keeps those that it has. */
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
  // A refused channel must not leave a Secret behind, and the server checks the URL only while it is in the spec.
  await request(`${path}?dryRun=All`, { method, body });
  const { url, ...address } = addressOf(spec) ?? {};
  if (url) {
    await saveSecret(secretOf(urlSecretName(name), namespace, { url }));
    body.spec = { ...body.spec, [transportOf(spec)]: { ...address, urlSecret: urlSecretName(name) } };
  }
  if (credentials) {
    await removeSecret({ namespace, name: secretName(name) });
    await saveSecret(secretOf(secretName(name), namespace, credentials));
  }
  await request(path, { method, body });
}

export async function removeChannel({ metadata, spec }: NotificationChannel): Promise<void> {
  await request(objectPath(PLURAL, metadata), { method: 'DELETE' });
  const name = secretName(metadata.name);
  if (spec.credentials === name) await removeSecret({ namespace: metadata.namespace, name });
  const urlSecret = urlSecretName(metadata.name);
  if (addressOf(spec)?.urlSecret === urlSecret) await removeSecret({ namespace: metadata.namespace, name: urlSecret });
}

/** Fails with the reason if the channel's server has not accepted the message. */
export async function testChannel(channel: { metadata: { namespace?: string; name: string } }): Promise<void> {
  const { namespace = '', name } = channel.metadata;
  const path = `/hearth/v1/notifications/${encodeURIComponent(namespace)}/${encodeURIComponent(name)}/test`;
  const { failure } = await request<Responses['TestResult']>(path, { method: 'POST', body: {} });
  if (failure) throw new Error(failure);
}
