/** The order of a person's tiles, and the apps that members ask for. Both arrive with the overview. */
import type { Responses } from './bodies';
import { request } from './client';

export type AppRequest = Responses['AppRequest'];

const REQUESTS = '/hearth/v1/app-requests';
/** The server's limit. Further apps follow in the order of their installation. */
const MAX_TILES = 200;

export const saveTileOrder = (order: string[]) =>
  request<void>('/hearth/v1/account/tiles', { method: 'PUT', body: { order: order.slice(0, MAX_TILES) } });

export const askForApp = (name: string) => request<void>(REQUESTS, { method: 'POST', body: { package: name } });

export const removeAppRequest = ({ person, package: name }: AppRequest) =>
  request<void>(`${REQUESTS}/${encodeURIComponent(person)}/${encodeURIComponent(name)}`, { method: 'DELETE' });
