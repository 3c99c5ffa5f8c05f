/** Links to files for people without an account. */
import { useQuery } from '@tanstack/react-query';
import type { Requests, Responses } from './bodies';
import { openedBundle } from './bundle';
import { request } from './client';
import type { components } from './generated/kinds';
import { useObjects } from './live';
import { collectionPath, type Metadata, objectPath, type Resource } from './resources';

type Kind = components['schemas']['Sharelink'];
export type ShareLink = Resource<Omit<Kind['spec'], 'sha256' | 'passwordHash'>, NonNullable<Kind['status']>>;
export type LinkOptions = Responses['LinkOptions'];
export type LinkAccess = LinkOptions['allowed'][number];
export type NewLink = Responses['NewLink'];

/** The Exposure with this host puts all links on the internet. */
export const LINKS_HOST = 'hearth--links.local';
export const LINKS_EXPOSURE = { namespace: 'system', name: 'links' };

const pathOf = (share: string) => `/hearth/v1/files/${encodeURIComponent(share)}/links`;

export const useLinks = () => useObjects<ShareLink>('sharelinks');

export function useLinkOptions(share: string) {
  const path = pathOf(share);
  return useQuery({
    queryKey: [path],
    queryFn: () => request<LinkOptions>(path),
    staleTime: 0,
    enabled: !openedBundle(),
  });
}

/** Returns the only copy of the secret. At home, the link gets the address at which this browser reaches Hearth. */
export async function createLink(share: string, body: Partial<Requests['LinkRequest']>): Promise<NewLink> {
  const link = await request<NewLink>(pathOf(share), { method: 'POST', body });
  const { pathname, hash } = new URL(link.url);
  return link.isOnInternet ? link : { ...link, url: `${location.origin}${pathname}${hash}` };
}

export function revokeLink({
  metadata: { namespace = '', name },
}: {
  metadata: Pick<Metadata, 'name' | 'namespace'>;
}): Promise<void> {
  return request(`/hearth/v1/links/${encodeURIComponent(namespace)}/${encodeURIComponent(name)}`, { method: 'DELETE' });
}

export function exposeLinks(): Promise<unknown> {
  const body = { apiVersion: 'hearth.dev/v1', kind: 'Exposure', metadata: LINKS_EXPOSURE, spec: { host: LINKS_HOST } };
  return request(collectionPath('exposures', LINKS_EXPOSURE.namespace), { method: 'POST', body });
}

export const withdrawLinks = () => request(objectPath('exposures', LINKS_EXPOSURE), { method: 'DELETE' });
