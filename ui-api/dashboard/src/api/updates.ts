/** Updates and rollbacks of an app. With `dryRun` the server only answers with the plan. */

import { call, request } from './client';
import type { Schemas } from './generated/api';
import { translatePlan } from './package-translations';
import { catalogName } from './packages';
import { withShortFields } from './plan';
import { type App, namespaced, objectPath, type Snapshot } from './resources';

type AppStatus = NonNullable<App['status']>;
export type Update = NonNullable<AppStatus['update']>;
export type AppData = NonNullable<AppStatus['data']>[number];
export type UpdateRequest = Schemas['UpdateOptions'];
export type VersionPlan = UpdatePlan | RollbackPlan;
export type UpdatePlan = Schemas['UpdatePlan'];
export type RollbackPlan = Schemas['RollbackPlan'];

export async function requestUpdate(app: App, body: UpdateRequest): Promise<UpdatePlan> {
  const path = namespaced(app.metadata);
  const plan = await call('POST /hearth/v1/namespaces/{namespace}/apps/{name}/update', { path, body });
  return translatePlan(withShortFields(plan), catalogName(app));
}

export function discardSnapshot({ metadata }: Snapshot) {
  const body = { preconditions: { uid: metadata.uid } };
  return request(objectPath('snapshots', metadata), { method: 'DELETE', body });
}

/** `to` names a Snapshot or a Revision. By default the last update or rollback is undone. */
export async function requestRollback(app: App, body: Schemas['RollbackOptions']): Promise<RollbackPlan> {
  const path = namespaced(app.metadata);
  const plan = await call('POST /hearth/v1/namespaces/{namespace}/apps/{name}/rollback', { path, body });
  return translatePlan(withShortFields(plan), catalogName(app));
}
