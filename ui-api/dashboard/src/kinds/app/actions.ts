/** What people ask of an app. Each writes the object; Hearth does the rest and the live objects show it. */

import { request } from '../../api/client';
import { type App, type Container, objectPath } from '../../api/resources';
import { serverNow } from '../../lib/clock';
import { t } from '../../texts/texts';

const MERGE = 'application/merge-patch+json';
const MAX_ATTEMPTS = 5;
const STOP_TIMEOUT_MS = 180_000;
const STOP_POLL_MS = 500;

export function patchApp(app: App, change: object): Promise<App> {
  return request(objectPath('apps', app.metadata), { method: 'PATCH', body: change, contentType: MERGE });
}

export const startApp = (app: App) => patchApp(app, { spec: { state: 'Running' } });
export const stopApp = (app: App) => patchApp(app, { spec: { state: 'Stopped' } });

/** The API has no restart. If the page is closed in between, the app stays stopped and says so. */
export async function restartApp(app: App): Promise<void> {
  await stopApp(app);
  try {
    await waitUntilStopped(app);
  } finally {
    await startApp(app);
  }
}

async function waitUntilStopped(app: App): Promise<void> {
  const deadline = performance.now() + STOP_TIMEOUT_MS;
  while (performance.now() < deadline) {
    const { spec, status } = await request<App>(objectPath('apps', app.metadata));
    // Somebody else has started it already.
    if (spec.state !== 'Stopped') return;
    // The parts decide: an app whose download failed keeps reporting that.
    const parts = (status?.services ?? []).map(({ container }) => isRunning(app, container));
    if (!(await Promise.all(parts)).includes(true)) return;
    await new Promise((resolve) => setTimeout(resolve, STOP_POLL_MS));
  }
  throw new Error(t.app.restart.notStopped);
}

async function isRunning(app: App, name?: string | null): Promise<boolean> {
  if (!name) return false;
  try {
    const { status } = await request<Container>(objectPath('containers', { ...app.metadata, name }));
    return status?.state === 'running' || status?.state === 'restarting';
  } catch (error) {
    if ((error as { status?: number }).status === 404) return false;
    throw error;
  }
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
