/** Drives, the Disks on them, and the place of folders. */

import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { bytes } from '../lib/format';
import { t } from '../texts/texts';
import { findRefusal, forgetPassword, keepPassword } from './approval-password';
import { openedBundle } from './bundle';
import { call, request } from './client';
import { isStatus } from './errors';
import type { Schemas } from './generated/api';
import { useObjects } from './live';
import { isOn, MAIN, machineOf, nodeField, onMachine } from './machines';
import { type App, collectionPath, type Disk, type Erasure, type Folder, objectPath, type Resource } from './resources';

export type Drive = Schemas['Drive'];
export type Partition = Schemas['Partition'];
export type MountedDisk = Schemas['MountedDisk'];
export type AppData = NonNullable<App['spec']['data']>[number];

const API_VERSION = 'hearth.dev/v1';
/** A drive that is plugged in causes no event. */
const POLL_INTERVAL_MS = 5000;

/** Those of one machine, or else of all. */
export function useDisks(machine?: string) {
  const disks = useObjects<Disk>('disks');
  return machine ? { ...disks, items: disks.items.filter(isOn(machine)) } : disks;
}

/** The disk of Hearth's own data, which is no Disk. */
export const ownDiskName = (machine: string) => (machine === MAIN ? t.storage.ownDisk : t.machines.ownDisk(machine));

export function useStorage(disks: Disk[], machine: string, isNeeded = true) {
  return useQuery({
    queryKey: ['storage', machine, ...disks.map(({ metadata }) => metadata.resourceVersion)],
    queryFn: () => call('GET /hearth/v1/storage', { query: onMachine(machine) }),
    refetchInterval: POLL_INTERVAL_MS,
    placeholderData: keepPreviousData,
    enabled: isNeeded && !openedBundle(),
  });
}

/** What depends on each Disk of a machine, also on a removed one. */
export function useDiskUses(machine: string) {
  return useQuery({
    queryKey: ['disk-uses'],
    queryFn: () => call('GET /hearth/v1/storage/uses'),
    select: ({ items }) => items.filter(({ node }) => node === machine),
    refetchInterval: POLL_INTERVAL_MS,
    staleTime: 0,
    enabled: !openedBundle(),
  });
}

function patchSpec(plural: string, { metadata }: Pick<Resource, 'metadata'>, spec: object): Promise<unknown> {
  const contentType = 'application/merge-patch+json';
  return request(objectPath(plural, metadata), { method: 'PATCH', contentType, body: { spec } });
}

export function createDisk(machine: string, name: string, spec: Disk['spec']): Promise<Disk> {
  const body = {
    apiVersion: API_VERSION,
    kind: 'Disk',
    metadata: { name },
    spec: { ...spec, node: nodeField(machine) },
  };
  return request(collectionPath('disks'), { method: 'POST', body });
}

export const changeDisk = (disk: Disk, spec: Disk['spec']) => patchSpec('disks', disk, spec);
export const removeDisk = ({ metadata }: Disk) => request(objectPath('disks', metadata), { method: 'DELETE' });

/** Returns what was wrong with the password, if anything. The request then exists, and waits for its approval. */
export async function erase(body: Schemas['EraseRequest']): Promise<string | undefined> {
  try {
    await call('POST /hearth/v1/storage/erase', { body });
    if (body.password) keepPassword(body.password);
  } catch (error) {
    const refusal = findRefusal(error);
    if (!refusal) throw error;
    forgetPassword();
    return refusal;
  }
}

/** The Erasure that has yet to create this file system, also one that has failed. */
export function usePendingErasure(uuid?: string | null): Erasure | undefined {
  const { items } = useObjects<Erasure>('erasures');
  return items.find(({ spec, status }) => spec.uuid === uuid && status?.reason !== 'Completed');
}

export const removeErasure = ({ metadata }: Erasure) => request(objectPath('erasures', metadata), { method: 'DELETE' });

export const driveName = ({ model, bytes: size, device }: Drive) =>
  `${model ?? t.storage.drives.unnamed}, ${bytes(size)} (${device})`;

export const unlockDisk = (name: string, key: string) =>
  call('POST /hearth/v1/storage/disks/{name}/unlock', { path: { name }, body: { key } });
export const showRecoveryKey = (name: string) =>
  call('POST /hearth/v1/storage/disks/{name}/key/show', { path: { name } });
export const confirmRecoveryKey = (name: string, body: Schemas['DiskKey']) =>
  call('POST /hearth/v1/storage/disks/{name}/key/confirm', { path: { name }, body });

/** Without a disk it moves to that of Hearth's data. */
export const moveFolder = (folder: Folder, disk: string) => patchSpec('folders', folder, { storage: disk || null });

export const moveApp = (app: App, disk: string) => patchSpec('apps', app, { storage: disk || null });

/** The names of the mounted disks. The data of apps can be neither on a combined one nor on another NAS. */
export function listMounted(disks: Disk[], purpose: 'folders' | 'apps'): string[] {
  const usable = disks.filter(({ spec, status }) => status?.mountPoint && (purpose === 'folders' || spec.uuid));
  return usable.map(({ metadata }) => metadata.name);
}

/** Makes a data directory a new Folder on that disk. */
export async function moveAppFiles(app: App, path: string, disk: string, description: string): Promise<void> {
  const { name: appName, namespace } = app.metadata;
  const name = `${appName}-${path}`
    .toLowerCase()
    .replace(/[^a-z0-9]/g, '-')
    .slice(0, 63)
    .replace(/-+$/, '');
  const spec = { description, storage: disk || undefined, node: nodeField(machineOf(app)) };
  const body = { apiVersion: API_VERSION, kind: 'Folder', metadata: { name, namespace }, spec };
  await request(collectionPath('folders', namespace), { method: 'POST', body }).catch((error) => {
    // An earlier attempt may have come this far.
    if (!isStatus(error, 409)) throw error;
  });
  const isIt = (data: AppData) => data.path.replace(/^\.\/|\/$/g, '') === path;
  const all = app.spec.data ?? [];
  const own = { path: all.find(isIt)?.path ?? path, class: 'Files', folder: name };
  await patchSpec('apps', app, { data: [...all.filter((data) => !isIt(data)), own] });
}
