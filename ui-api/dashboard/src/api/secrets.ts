import { request } from './client';
import { isStatus } from './errors';
import { originOf } from './ownership';
import { collectionPath, type Metadata, type Secret } from './resources';

const secretsPath = (namespace = '') => `/api/v1/namespaces/${encodeURIComponent(namespace)}/secrets`;
const secretPath = ({ name, namespace }: Secret['metadata']) => `${secretsPath(namespace)}/${encodeURIComponent(name)}`;

/** The keys and values. Empty if the secret does not exist. */
export async function loadSecret(secret: Secret['metadata']): Promise<Record<string, string>> {
  const decode = (value: string) =>
    new TextDecoder().decode(Uint8Array.from(atob(value), (byte) => byte.charCodeAt(0)));
  try {
    const { data = {} } = await request<{ data?: Record<string, string> }>(secretPath(secret));
    return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, decode(value)]));
  } catch (error) {
    if (isStatus(error, 404)) return {};
    throw error;
  }
}

/** Empty if the secret or its key does not exist. */
export const loadSecretValue = async (secret: Secret['metadata'], key: string) => (await loadSecret(secret))[key] ?? '';

/** Creates a secret, or sets these keys and keeps its others. */
export async function saveSecret(secret: Secret): Promise<void> {
  const { metadata, stringData } = secret;
  try {
    await request(secretPath(metadata), {
      method: 'PATCH',
      body: { stringData },
      contentType: 'application/merge-patch+json',
    });
  } catch (error) {
    if (!isStatus(error, 404)) throw error;
    await request(secretsPath(metadata.namespace), { method: 'POST', body: secret });
  }
}

type Owner = { metadata: Metadata; spec: object };

const namesSecret = (spec: object, name: string): boolean =>
  Object.entries(spec).some(([field, value]) =>
    ['credentials', 'urlSecret'].includes(field) ? value === name : value instanceof Object && namesSecret(value, name),
  );

/**
 * Deletes a Secret that Hearth created for an object that was just deleted. The Secret stays if another object of that
 * kind uses it, or if a manifest declares the object, because the manifest recreates the object but not the Secret.
 */
export async function removeSecretOf(plural: string, owner: Owner, name: string): Promise<void> {
  if (originOf(owner) || !namesSecret(owner.spec, name)) return;
  const { namespace, uid } = owner.metadata;
  const { items } = await request<{ items: Owner[] }>(collectionPath(plural, namespace));
  if (items.some(({ metadata, spec }) => metadata.uid !== uid && namesSecret(spec, name))) return;
  await request(secretPath({ name, namespace: namespace ?? 'system' }), { method: 'DELETE' }).catch((error) => {
    if (!isStatus(error, 404)) throw error;
  });
}

export function secretOf(name: string, namespace: string, stringData?: Record<string, string>): Secret {
  return { apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace }, stringData };
}
