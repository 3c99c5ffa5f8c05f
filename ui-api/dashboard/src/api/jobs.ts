import { call } from './client';
import type { Schemas } from './generated/api';

export type ScheduledJob = Schemas['ScheduledJob'];

/** The server's recurring jobs, with their last success and next run. */
export async function listJobs(): Promise<ScheduledJob[]> {
  return (await call('GET /hearth/v1/jobs')).items;
}
