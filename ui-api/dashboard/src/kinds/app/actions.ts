/** What users ask of an app. Each writes the object; Hearth does the rest and the live objects show it. */

import { call, request } from '../../api/client';
import { type App, objectPath } from '../../api/resources';
import { serverNow } from '../../lib/clock';
import { t } from '../../texts/texts';

const MERGE = 'application/merge-patch+json';
const MAX_ATTEMPTS = 5;

export function patchApp(app: App, change: object): Promise<App> {
  return request(objectPath('apps', app.metadata), { method: 'PATCH', body: change, contentType: MERGE });
}

export const startApp = (app: App) => patchApp(app, { spec: { state: 'Running' } });
export const stopApp = (app: App) => patchApp(app, { spec: { state: 'Stopped' } });

/** A stopped or paused app does not restart on request. */
export const canRestart = ({ spec, status }: App) => spec.state !== 'Stopped' && status?.summary !== 'Paused';

/** The server stores the request and does the rest, so the page may be closed at once. */
export function restartApp(app: App): Promise<App> {
  return patchApp(app, {
    metadata: { annotations: { 'hearth.dev/restart-requested-at': serverNow().toISOString() } },
  });
}

export async function renameApp({ metadata: { namespace = '', name } }: App, to: string): Promise<void> {
  await call('POST /hearth/v1/namespaces/{namespace}/apps/{name}/rename', { path: { namespace, name }, body: { to } });
}

/** Without an end the pause is lifted. */
export function pauseRepairs(app: App, until: Date | null): Promise<App> {
  return patchApp(app, { metadata: { annotations: { 'hearth.dev/paused-until': until?.toISOString() ?? null } } });
}

/** Reads the app's package again, which may have a newer version. */
export function checkNow(app: App): Promise<App> {
  return patchApp(app, {
    metadata: { annotations: { 'hearth.dev/reconcile-requested-at': serverNow().toISOString() } },
  });
}

export async function removeApp(app: App, withData: boolean): Promise<void> {
  const dataPolicy = withData ? 'Delete' : 'Retain';
  if (dataPolicy !== app.spec.dataPolicy) await patchApp(app, { spec: { dataPolicy } });
  // The uid protects an app that was created with the same name meanwhile.
  const body = { apiVersion: 'v1', kind: 'DeleteOptions', preconditions: { uid: app.metadata.uid } };
  await request(objectPath('apps', app.metadata), { method: 'DELETE', body });
}

/** Fails if the spec has changed since `app` was read. A status written meanwhile is no reason to fail. */
export async function replaceSpec(app: App, spec: App['spec']): Promise<void> {
  const path = objectPath('apps', app.metadata);
  for (let attempt = 1; ; attempt++) {
    const current = await request<App>(path);
    if (current.metadata.generation !== app.metadata.generation) throw new Error(t.configuration.changedMeanwhile);
    try {
      await request(path, { method: 'PUT', body: { ...current, spec } });
      return;
    } catch (error) {
      if (attempt === MAX_ATTEMPTS || (error as { status?: number }).status !== 409) throw error;
    }
  }
}
