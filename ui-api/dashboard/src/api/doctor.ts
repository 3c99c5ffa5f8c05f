import type { Responses } from './bodies';
import { request } from './client';

export type Check = Responses['Check'];

/** Checks the server and everything it depends on, now. */
export async function diagnose(): Promise<Check[]> {
  return (await request<Responses['Report']>('/hearth/v1/doctor')).checks;
}
