/** The mail server through which apps send mail. Only for admins. */
import type { Requests, Responses } from './bodies';
import { request } from './client';
import { isStatus } from './errors';
import { collectionPath, type MailServer, objectPath } from './resources';
import { removeSecret, saveSecret, secretOf } from './secrets';

const PLURAL = 'mailservers';
const NAME = { name: 'home' };
const SECRET = { namespace: 'system', name: 'mail-password' };

type Spec = MailServer['spec'];

async function write(spec: Spec, query = ''): Promise<void> {
  try {
    // In a merge patch, only null removes a field.
    const body = {
      spec: {
        ...spec,
        port: spec.port ?? null,
        username: spec.username ?? null,
        credentials: spec.credentials ?? null,
      },
    };
    await request(objectPath(PLURAL, NAME) + query, {
      method: 'PATCH',
      contentType: 'application/merge-patch+json',
      body,
    });
  } catch (error) {
    if (!isStatus(error, 404)) throw error;
    const body = { apiVersion: 'hearth.dev/v1', kind: 'MailServer', metadata: NAME, spec };
    await request(collectionPath(PLURAL) + query, { method: 'POST', body });
  }
}

/** Without a `password`, an account keeps the one of `stored`. */
export async function saveMailServer(settings: Spec, password: string, stored?: Spec): Promise<void> {
  const kept = settings.username ? stored?.credentials : undefined;
  const spec = { ...settings, credentials: password ? SECRET.name : kept };
  if (password) {
    // Refused settings must not replace the password of those that work.
    await write(spec, '?dryRun=All');
    await saveSecret(secretOf(SECRET.name, SECRET.namespace, { password }));
  }
  await write(spec);
  if (!spec.credentials) await removeSecret(SECRET);
}

export async function removeMailServer(): Promise<void> {
  await request(objectPath(PLURAL, NAME), { method: 'DELETE' });
  await removeSecret(SECRET);
}

/** Fails with the reason if the mail server has not accepted the mail. */
export async function testMailServer(body: Requests['MailTestRequest']): Promise<void> {
  const { failure } = await request<Responses['TestResult']>('/hearth/v1/mail/test', { method: 'POST', body });
  if (failure) throw new Error(failure);
}
