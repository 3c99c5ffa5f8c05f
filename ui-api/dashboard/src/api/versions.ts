/** Earlier versions of the files in a Share. Each request reads the backups, so none is repeated by itself. */
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import type { Responses } from './bodies';
import { request } from './client';
import { fileUrl, pause } from './files';

export type FileVersion = Responses['FileVersion'];
export type VersionRestore = Responses['VersionRestore'];

const POLL_MILLISECONDS = 700;
const ONCE = { retry: false, gcTime: 0, refetchOnWindowFocus: false, refetchOnReconnect: false };

export const useVersions = (share: string, path: string) =>
  useInfiniteQuery({
    ...ONCE,
    queryKey: ['versions', share, path],
    queryFn: ({ pageParam: olderThan, signal }) =>
      request<Responses['FileVersions']>(fileUrl(share, 'versions', { path, olderThan }), { signal }),
    initialPageParam: '',
    getNextPageParam: ({ olderThan }) => olderThan,
  });

export const useEarlierFolder = (share: string, path: string, version: string) =>
  useQuery({
    ...ONCE,
    queryKey: ['earlier folder', share, path, version],
    queryFn: ({ signal }) =>
      request<Responses['EarlierFolder']>(fileUrl(share, 'versions/entries', { path, version }), { signal }),
  });

/** Returns when the restore has ended. */
export async function restoreVersion(share: string, path: string, version: string): Promise<VersionRestore['state']> {
  const body = { path, version };
  let { id, state } = await request<VersionRestore>(fileUrl(share, 'versions/restore'), { method: 'POST', body });
  while (state === 'Waiting' || state === 'Running') {
    await pause(POLL_MILLISECONDS);
    ({ state } = await request<VersionRestore>(fileUrl(share, 'versions/restore', { id })));
  }
  return state;
}
