import { request } from './client';
import { isStatus } from './errors';
import type { Secret } from './resources';

const secretsPath = (namespace = '') => `/api/v1/namespaces/${encodeURIComponent(namespace)}/secrets`;
const secretPath = ({ name, namespace }: Secret['metadata']) => `${secretsPath(namespace)}/${encodeURIComponent(name)}`;

/** Empty if the secret or its key does not exist. */
export async function loadSecretValue(secret: Secret['metadata'], key: string): Promise<string> {
  try {
    const { data } = await request<{ data?: Record<string, string> }>(secretPath(secret));
    return new TextDecoder().decode(Uint8Array.from(atob(data?.[key] ?? ''), (byte) => byte.charCodeAt(0)));
  } catch (error) {
    if (isStatus(error, 404)) return '';
    throw error;
  }
}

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

export async function removeSecret(secret: Secret['metadata']): Promise<void> {
  await request(secretPath(secret), { method: 'DELETE' }).catch((error) => {
    if (!isStatus(error, 404)) throw error;
  });
}

export function secretOf(name: string, namespace: string, stringData?: Record<string, string>): Secret {
  return { apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace }, stringData };
}
