/** The sign-in inside apps, by OpenID Connect. */
import type { Requests, Responses } from './bodies';
import { request } from './client';
import { type App, HOUSEHOLD } from './resources';

export type OidcClient = Responses['OidcClient'];
export type OidcCode = Responses['OidcCode'];

const pathOf = ({ metadata: { namespace = HOUSEHOLD, name } }: App) =>
  `/hearth/v1/namespaces/${encodeURIComponent(namespace)}/apps/${encodeURIComponent(name)}/oidc`;

export const usesOidc = ({ spec: { oidc } }: App) => Boolean(oidc) && oidc?.enabled !== false;

export const loadOidcClient = (app: App) => request<OidcClient>(pathOf(app));

export const enableOidc = (app: App, body: Partial<Requests['OidcChange']>) =>
  request<OidcClient>(pathOf(app), { method: 'POST', body });

/** `query` is the authorization request of an app. */
export const requestOidcCode = (query: string) =>
  request<OidcCode>('/hearth/oidc/codes', { method: 'POST', body: { query } });
