/** The addresses of further pages and of shortcuts, which follow the same rules as those of an app. */
import type { App, Route } from '../../api/resources';
import type { ShortcutTile } from '../../api/shortcuts';
import { openUrl } from './address';

/** The name of the further page that a Route serves. */
export const pageOf = ({ metadata }: Pick<Route, 'metadata'>) => metadata.labels?.['hearth.dev/page'];

/** The app with the addresses of the page that this Route serves. */
export function withAddressesOf(route: Pick<Route, 'metadata'>, app?: App): App | undefined {
  if (!app?.status || !pageOf(route)) return app;
  const page = app.status.pages?.find(({ name }) => name === pageOf(route));
  return { ...app, status: { ...app.status, url: page?.url, domainUrl: page?.domainUrl } };
}

export function shortcutUrl(tile: ShortcutTile, host?: string): string | undefined {
  const url = openUrl({ spec: { secureContext: false }, status: tile }, host);
  if (!url || url === tile.url || url === tile.domainUrl) return url;
  // The address by number lacks the path.
  const { pathname, search, hash } = new URL(tile.url);
  return url + pathname + search + hash;
}
