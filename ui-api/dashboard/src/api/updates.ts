/** Updates and rollbacks of an app. With `dryRun` the server only answers with the plan. */
import { request } from './client';
import type { FieldProblem } from './errors';
import type { Difference } from './history';
import type { Grant, Question } from './plan';
import type { App } from './resources';

type AppStatus = NonNullable<App['status']>;
export type Update = NonNullable<AppStatus['update']>;
export type AppData = NonNullable<AppStatus['data']>[number];

interface Confirmation {
  dryRun?: boolean;
  /** Of the plan that the person saw. The request fails if the plan has changed since. */
  digest?: string;
}

export interface UpdateRequest extends Confirmation {
  /** By default the app gets the newest version of its package and of its images. */
  spec?: App['spec'];
  answers?: Record<string, string>;
  grants?: Record<string, boolean>;
  /** Agrees that databases are dumped and restored. */
  migrate?: boolean;
}

export interface VersionPlan {
  digest: string;
  fromVersion?: string | null;
  toVersion?: string | null;
  /** The same reference twice means another build under the same tag. */
  images: { service: string; from?: string | null; to?: string | null }[];
  data: AppData[];
  notes: string[];
  /** Why it would be refused. */
  problems: FieldProblem[];
}

export interface UpdatePlan extends VersionPlan {
  hasChanges: boolean;
  isRetry: boolean;
  releaseNotes?: string | null;
  snapshotBytes?: number | null;
  freeBytes?: number | null;
  hazards: NonNullable<Update['hazards']>;
  /** Only those that the new version adds, like `questions`. */
  grants: Grant[];
  questions: Question[];
  differences: Difference[];
}

export interface RollbackPlan extends VersionPlan {
  /** Time of the copy that replaces the app's data. Without it no data is replaced. */
  dataFrom?: string | null;
}

const appPath = ({ metadata }: App) => `/hearth/v1/namespaces/${metadata.namespace}/apps/${metadata.name}`;

export function requestUpdate(app: App, body: UpdateRequest): Promise<UpdatePlan> {
  return request(`${appPath(app)}/update`, { method: 'POST', body });
}

/** `to` names a Snapshot or a Revision. By default the last update or rollback is undone. */
export function requestRollback(app: App, body: Confirmation & { to?: string }): Promise<RollbackPlan> {
  return request(`${appPath(app)}/rollback`, { method: 'POST', body });
}
