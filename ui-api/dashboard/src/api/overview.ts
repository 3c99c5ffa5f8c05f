/** What needs a person, and what Hearth is doing. */

import { serverNow } from '../lib/clock';
import type { Responses } from './bodies';
import { request } from './client';
import { useValue } from './live';

export type Params = Record<string, string>;
export type Overview = Responses['Overview'];
export type SharedApp = Responses['SharedApp'];
export type Issue = Responses['Issue'];
export type Subject = Responses['Subject'];
export type Link = Responses['Link'];
export type Fix = Responses['Fix'];
export type FixRequest = NonNullable<Fix['request']>;

/** Live. Nothing until the first answer arrives. */
export function useOverview(): Overview | undefined {
  return useValue<Overview>('overview');
}

export async function applyFix({ path, body, input, ...options }: FixRequest, secret: string): Promise<void> {
  const value = input?.type === 'Now' ? serverNow().toISOString() : secret;
  const added = input?.field.reduceRight<unknown>((inner, name) => ({ [name]: inner }), value);
  await request(path, { ...options, body: Object.assign({}, body, added) });
}
