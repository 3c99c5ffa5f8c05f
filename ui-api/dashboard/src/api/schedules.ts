/** An app's scheduled commands and restarts. */
import { call, send, urlOf } from './client';
import type { App, Metadata } from './resources';

export type Schedule = NonNullable<App['spec']['schedules']>[number];
export type ScheduleStatus = NonNullable<NonNullable<App['status']>['schedules']>[number];

export async function runSchedule({ namespace = '', name }: Metadata, schedule: string): Promise<void> {
  await call('POST /hearth/v1/namespaces/{namespace}/apps/{name}/schedules/{schedule}/run', {
    path: { namespace, name, schedule },
  });
}

/** The end of the last finished run's log. */
export async function loadScheduleLog({ namespace = '', name }: Metadata, schedule: string): Promise<string> {
  const url = urlOf('GET /hearth/v1/namespaces/{namespace}/apps/{name}/schedules/{schedule}/logs', {
    path: { namespace, name, schedule },
    query: {},
  });
  return (await send(url)).text();
}
