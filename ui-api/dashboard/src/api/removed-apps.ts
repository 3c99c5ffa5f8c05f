/** Apps that were removed and left their data. */

import { codeOf } from '../texts/server';
import { t } from '../texts/texts';
import type { Responses } from './bodies';
import { request } from './client';
import { isStatus } from './errors';
import { isMember } from './role';

export interface RemovedApp {
  /** `namespace/name`. */
  name: string;
  /** Several removed apps can have one name. */
  uid: string;
  folders: string[];
}

type Recovery = Responses['RecoveryStatus'];

export async function loadRemovedApps(): Promise<RemovedApp[]> {
  // A member gets the data back by installing the app again.
  if (isMember()) return [];
  const { instances = [] } = await request<Recovery>('/hearth/v1/recover');
  return instances.flatMap(({ name: uid, app, deleted, folders }) =>
    app && deleted ? [{ name: app, uid, folders }] : [],
  );
}

export async function bringBack({ uid }: RemovedApp): Promise<void> {
  const { refused } = await request<Responses['AdoptionReport']>('/hearth/v1/recover/adopt', {
    method: 'POST',
    body: { items: [uid] },
  });
  const { reason, reasonCoded } = refused[0] ?? {};
  if (reason) throw new Error(codeOf(reasonCoded) === 'AdoptedNameTaken' ? t.app.deleteData.hasNamesake : reason);
}

export async function deleteData({ uid }: RemovedApp): Promise<void> {
  await request(`/hearth/v1/recover/instances/${encodeURIComponent(uid)}`, { method: 'DELETE' }).catch((error) => {
    throw isStatus(error, 409) ? new Error(t.app.deleteData.hasNamesake) : error;
  });
}
