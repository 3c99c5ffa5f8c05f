/** The mail server through which apps send mail. Only for admins. */

import { call, request } from './client';
import type { Schemas } from './generated/api';
import { type MailServer, objectPath } from './resources';
import { removeSecretOf } from './secrets';

const NAME = 'home';

type Spec = MailServer['spec'];

/** Without a `password`, an account keeps the one of `stored`. */
export async function saveMailServer(settings: Spec, password: string, stored?: Spec): Promise<void> {
  const spec = { ...settings, credentials: settings.username ? stored?.credentials : undefined };
  const credentials = password ? { password } : undefined;
  await call('POST /hearth/v1/save', { body: { kind: 'MailServer', name: NAME, spec, credentials } });
}

export async function removeMailServer(server: MailServer): Promise<void> {
  await request(objectPath('mailservers', server.metadata), { method: 'DELETE' });
  await removeSecretOf('mailservers', server, 'mail-password');
}

/** Fails with the reason if the mail server has not accepted the mail. */
export async function testMailServer(body: Schemas['MailTestRequest']): Promise<void> {
  const { failure } = await call('POST /hearth/v1/mail/test', { body });
  if (failure) throw new Error(failure);
}
