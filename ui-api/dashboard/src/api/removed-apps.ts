/** Apps that were removed and left their data. */

import type { Responses } from './bodies';
import { request } from './client';
import { isMember } from './role';

export interface RemovedApp {
  /** `namespace/name`. */
  name: string;
  folders: string[];
}

type Recovery = Responses['RecoveryStatus'];

export async function loadRemovedApps(): Promise<RemovedApp[]> {
  // A member gets the data back by installing the app again.
  if (isMember()) return [];
  const { instances = [] } = await request<Recovery>('/hearth/v1/recover');
  return instances.flatMap(({ app, deleted, folders }) => (app && deleted ? [{ name: app, folders }] : []));
}

export async function bringBack({ name }: RemovedApp): Promise<void> {
  const { refused } = await request<Responses['AdoptionReport']>('/hearth/v1/recover/adopt', {
    method: 'POST',
    body: { items: [`app/${name}`] },
  });
  if (refused[0]) throw new Error(refused[0].reason);
}
