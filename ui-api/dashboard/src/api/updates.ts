/** Updates and rollbacks of an app. With `dryRun` the server only answers with the plan. */
import type { Requests, Responses } from './bodies';
import { request } from './client';
import { translatePlan } from './package-translations';
import { catalogName } from './packages';
import { withShortFields } from './plan';
import type { App } from './resources';

type AppStatus = NonNullable<App['status']>;
export type Update = NonNullable<AppStatus['update']>;
export type AppData = NonNullable<AppStatus['data']>[number];
export type UpdateRequest = Requests['UpdateOptions'];
export type VersionPlan = UpdatePlan | RollbackPlan;
export type UpdatePlan = Responses['UpdatePlan'];
export type RollbackPlan = Responses['RollbackPlan'];

const appPath = ({ metadata }: App) => `/hearth/v1/namespaces/${metadata.namespace}/apps/${metadata.name}`;

export async function requestUpdate(app: App, body: UpdateRequest): Promise<UpdatePlan> {
  const plan = await request<UpdatePlan>(`${appPath(app)}/update`, { method: 'POST', body });
  return translatePlan(withShortFields(plan), catalogName(app));
}

/** `to` names a Snapshot or a Revision. By default the last update or rollback is undone. */
export function requestRollback(app: App, body: Requests['RollbackOptions']): Promise<RollbackPlan> {
  return request<RollbackPlan>(`${appPath(app)}/rollback`, { method: 'POST', body }).then(withShortFields);
}
