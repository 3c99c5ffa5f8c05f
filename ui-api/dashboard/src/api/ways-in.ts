/** All that lets a person in. */
import type { Responses } from './bodies';
import { request } from './client';

export type WayIn = Responses['WayIn'];

const path = (person: string) => `/hearth/v1/users/${encodeURIComponent(person)}/access`;

export const loadWaysIn = async (person: string) => (await request<{ items: WayIn[] }>(path(person))).items;

export const removeWayIn = (person: string, { kind, id }: WayIn) =>
  request<void>(`${path(person)}/${kind}/${encodeURIComponent(id)}`, { method: 'DELETE' });
