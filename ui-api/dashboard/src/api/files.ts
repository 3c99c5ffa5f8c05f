/** The files in Shares and in apps. A path leads from the top of a Share, and is empty for the top itself. */
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { openedBundle } from './bundle';
import { call, type QueryOf, send, urlOf } from './client';
import { isStatus } from './errors';
import type { Schemas } from './generated/api';

export type FileShare = Schemas['FileShare'];
export type FileEntry = Schemas['FileEntry'];
export type FileChange = Schemas['FileChange'];
export type FileText = Schemas['FileText'];
export type IfExists = Schemas['IfExists'];

/** A file or folder in a Share, or in its trash. */
export interface FilePlace {
  share: string;
  path: string;
  trash?: boolean;
}

/** A text file of an app: one at a path in its data, or the value that it mounts as a file. */
export interface TextPlace {
  share: string;
  path?: string;
  value?: string;
}

export type Sorting = Required<Pick<QueryOf<'GET /hearth/v1/files/{share}/entries'>, 'order' | 'descending'>>;

const PAGE_SIZE = 100;
export const TEXT_PREVIEW_BYTES = 256_000;
/** The server's limit of names in one archive. */
export const MAX_ARCHIVE_NAMES = 200;
/** The start of the key of every listing and search. */
export const LISTINGS = ['file-listings'];

export const nameOf = (path: string) => path.slice(path.lastIndexOf('/') + 1);
export const parentOf = (path: string) => path.slice(0, Math.max(path.lastIndexOf('/'), 0));
export const joinPath = (folder: string, name: string) => (folder ? `${folder}/${name}` : name);
export const pause = (milliseconds: number) => new Promise((resolve) => setTimeout(resolve, milliseconds));

/** A Share is unavailable for a moment after its rights have changed. */
const isTemporary = (error: unknown) => isStatus(error, 503) || isStatus(error, 429);
const RETRIES = 6;
const RETRY_MILLISECONDS = 700;
const patient = {
  retry: (count: number, error: Error) => count < RETRIES && isTemporary(error),
  retryDelay: RETRY_MILLISECONDS,
  staleTime: 0,
};

export const useFileShares = () =>
  useQuery({
    queryKey: ['file-shares'],
    queryFn: () => call('GET /hearth/v1/files'),
    refetchInterval: 30_000,
    staleTime: 0,
    enabled: !openedBundle(),
  });

/** What can be done about a taken name in a Share. Only one with a trash replaces files. */
export function useNameChoices(): (share: string) => ('KeepBoth' | 'Replace')[] {
  const shares = useFileShares().data?.items;
  return (share) => (shares?.find(({ name }) => name === share)?.hasTrash ? ['KeepBoth', 'Replace'] : ['KeepBoth']);
}

/** Whether there is a folder at this path. The server never replaces a folder, nor a file with a folder. */
export const isFolderAt = (share: string, path: string) =>
  call('GET /hearth/v1/files/{share}/entries', { path: { share }, query: { path, limit: 1 } }).then(
    () => true,
    () => false,
  );

export function useFolderEntries({ share, path, trash }: FilePlace, sorting: Sorting) {
  return useInfiniteQuery({
    ...patient,
    queryKey: [...LISTINGS, share, path, !!trash, sorting],
    queryFn: ({ pageParam: after, signal }) =>
      call('GET /hearth/v1/files/{share}/entries', {
        path: { share },
        query: { path, trash, ...sorting, after, limit: PAGE_SIZE },
        signal,
      }),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: ({ next }) => next ?? undefined,
    // Otherwise a return to a folder would load every page that was ever shown.
    gcTime: 0,
  });
}

/** The camera's local time. Only a listing that is sorted by it includes it, so it is otherwise loaded for this one file. */
export function useTakenTime({ share, trash }: FilePlace, { path, version, preview, takenLocal }: FileEntry) {
  const { data, isLoading } = useQuery({
    queryKey: ['file-entry', share, path, !!trash, version],
    queryFn: ({ signal }) =>
      call('GET /hearth/v1/files/{share}/entry', { path: { share }, query: { path, trash }, signal }),
    enabled: !takenLocal && (preview === 'Picture' || preview === 'Video'),
    staleTime: Number.POSITIVE_INFINITY,
  });
  return { taken: takenLocal ?? data?.takenLocal, isLoading };
}

export const useFoundFiles = ({ share, path }: FilePlace, text: string) =>
  useQuery({
    ...patient,
    queryKey: [...LISTINGS, 'search', share, path, text],
    queryFn: ({ signal }) =>
      call('GET /hearth/v1/files/{share}/search', { path: { share }, query: { path, text }, signal }),
    enabled: text !== '',
  });

export async function loadTextStart({ share, path, trash }: FilePlace): Promise<Uint8Array> {
  const url = urlOf('GET /hearth/v1/files/{share}/content', { path: { share }, query: { path, trash } });
  return new Uint8Array(await (await send(url, { range: `bytes=0-${TEXT_PREVIEW_BYTES - 1}` })).arrayBuffer());
}

async function retry(change: () => Promise<FileChange>, retries = RETRIES): Promise<FileChange> {
  try {
    return await change();
  } catch (error) {
    if (retries === 0 || !isTemporary(error)) throw error;
    await pause(RETRY_MILLISECONDS);
    return retry(change, retries - 1);
  }
}

export const createDirectory = (share: string, path: string) =>
  retry(() => call('POST /hearth/v1/files/{share}/create-folder', { path: { share }, body: { path } }));
export const restoreFile = (share: string, path: string) =>
  retry(() => call('POST /hearth/v1/files/{share}/restore', { path: { share }, body: { path } }));
export const transferFile = (share: string, verb: 'move' | 'copy', body: Schemas['FileTransfer']) =>
  retry(() => call(`POST /hearth/v1/files/{share}/${verb}`, { path: { share }, body }));
export const deleteFile = ({ share, path, trash = false }: FilePlace, permanently: boolean) =>
  retry(() => call('POST /hearth/v1/files/{share}/delete', { path: { share }, body: { path, trash, permanently } }));

/** The name under which the data of an app is read like a Share. */
export const appShare = ({ namespace, name }: { namespace?: string; name: string }) => `app:${namespace}:${name}`;
export const isAppShare = (share: string) => share.startsWith('app:');

/** `version` changes when the app gets other parts. */
export const useAppMounts = (share: string, version: unknown) =>
  useQuery({
    ...patient,
    queryKey: ['app-mounts', share, version],
    queryFn: () => call('GET /hearth/v1/files/{share}/mounts', { path: { share } }),
    placeholderData: (previous) => previous,
  });

const locateText = ({ share, path, value }: TextPlace) => ({ path: { share }, query: { path, value } });
export const loadText = (place: TextPlace) => call('GET /hearth/v1/files/{share}/text', locateText(place));
export const saveText = (place: TextPlace, body: Schemas['FileTextChange']) =>
  call('PUT /hearth/v1/files/{share}/text', { ...locateText(place), body });
