/** The files in Shares and in apps. A path leads from the top of a Share, and is empty for the top itself. */
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import type { Requests, Responses } from './bodies';
import { openedBundle } from './bundle';
import { request, send } from './client';
import { isStatus } from './errors';

export type FileShare = Responses['FileShare'];
export type FileEntry = Responses['FileEntry'];
export type FileChange = Responses['FileChange'];
export type FileText = Responses['FileText'];
export type IfExists = 'Refuse' | 'KeepBoth' | 'Replace';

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

export interface Sorting {
  order: 'name' | 'modified' | 'size' | 'taken';
  descending: boolean;
}

const FILES = '/hearth/v1/files';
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

type Query = Record<string, string | string[] | number | boolean | null | undefined>;

export function fileUrl(share: string, verb: string, query: Query = {}): string {
  const pairs = Object.entries(query).flatMap(([key, values]) =>
    [values].flat().flatMap((value) => (value || value === 0 ? `${key}=${encodeURIComponent(value)}` : [])),
  );
  return `${FILES}/${encodeURIComponent(share)}/${verb}?${pairs.join('&')}`;
}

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
    queryKey: [FILES],
    queryFn: () => request<Responses['FileShares']>(FILES),
    refetchInterval: 30_000,
    staleTime: 0,
    enabled: !openedBundle(),
  });

/** What can be done about a taken name in a Share. Only one with a trash replaces files. */
export function useNameChoices(): (share: string) => ('KeepBoth' | 'Replace')[] {
  const shares = useFileShares().data?.items;
  return (share) => (shares?.find(({ name }) => name === share)?.hasTrash ? ['KeepBoth', 'Replace'] : ['KeepBoth']);
}

export function useFolderEntries({ share, path, trash }: FilePlace, sorting: Sorting) {
  return useInfiniteQuery({
    ...patient,
    queryKey: [...LISTINGS, share, path, !!trash, sorting],
    queryFn: ({ pageParam: offset, signal }) => {
      const url = fileUrl(share, 'entries', { path, trash, ...sorting, offset, limit: PAGE_SIZE });
      return request<Responses['FilePage']>(url, { signal });
    },
    initialPageParam: 0,
    getNextPageParam: ({ total }, _, offset) => (offset + PAGE_SIZE < total ? offset + PAGE_SIZE : undefined),
    // Otherwise a return to a folder would load every page that was ever shown.
    gcTime: 0,
  });
}

export const useFoundFiles = ({ share, path }: FilePlace, text: string) =>
  useQuery({
    ...patient,
    queryKey: [...LISTINGS, 'search', share, path, text],
    queryFn: ({ signal }) => request<Responses['FoundFiles']>(fileUrl(share, 'search', { path, text }), { signal }),
    enabled: text !== '',
  });

export async function loadTextStart({ share, path, trash }: FilePlace): Promise<Uint8Array> {
  const range = `bytes=0-${TEXT_PREVIEW_BYTES - 1}`;
  return new Uint8Array(await (await send(fileUrl(share, 'content', { path, trash }), { range })).arrayBuffer());
}

async function change(share: string, verb: string, body: object, retries = RETRIES): Promise<FileChange> {
  try {
    return await request(fileUrl(share, verb), { method: 'POST', body });
  } catch (error) {
    if (retries === 0 || !isTemporary(error)) throw error;
    await pause(RETRY_MILLISECONDS);
    return change(share, verb, body, retries - 1);
  }
}

export const createDirectory = (share: string, path: string) => change(share, 'create-folder', { path });
export const restoreFile = (share: string, path: string) => change(share, 'restore', { path });
export const transferFile = (share: string, verb: 'move' | 'copy', body: Requests['FileTransfer']) =>
  change(share, verb, body);
export const deleteFile = ({ share, path, trash = false }: FilePlace, permanently: boolean) =>
  change(share, 'delete', { path, trash, permanently });

/** The name under which the data of an app is read like a Share. */
export const appShare = ({ namespace, name }: { namespace?: string; name: string }) => `app:${namespace}:${name}`;

/** `version` changes when the app gets other parts. */
export const useAppMounts = (share: string, version: unknown) =>
  useQuery({
    ...patient,
    queryKey: ['app-mounts', share, version],
    queryFn: () => request<Responses['AppMounts']>(fileUrl(share, 'mounts')),
    placeholderData: (previous) => previous,
  });

const textUrl = ({ share, path, value }: TextPlace) => fileUrl(share, 'text', { path, value });
export const loadText = (place: TextPlace) => request<FileText>(textUrl(place));
export const saveText = (place: TextPlace, body: Requests['FileTextChange']) =>
  request<FileText>(textUrl(place), { method: 'PUT', body });
