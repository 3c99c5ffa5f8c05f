/** The checks of a Disk's file system. Only the latest one of each Disk is kept. */
import { request } from './client';
import { isStatus } from './errors';
import { useObjects } from './live';
import { collectionPath, type Disk, type DiskCheck, objectPath } from './resources';

export type Consent = Pick<DiskCheck['spec'], 'discardJournal' | 'despiteFailingDrive'>;

/** The newest first. */
export function useDiskChecks({ spec, metadata }: Disk): DiskCheck[] {
  const createdAt = (check: DiskCheck): string => check.metadata.creationTimestamp ?? '';
  return useObjects<DiskCheck>('diskchecks')
    .items.filter((check) => check.spec.disk === metadata.name && check.spec.uuid === spec.uuid)
    .filter((check) => !check.metadata.deletionTimestamp)
    .sort((one, other) => createdAt(other).localeCompare(createdAt(one)));
}

export async function removeCheck({ metadata }: DiskCheck): Promise<void> {
  await request(objectPath('diskchecks', metadata), { method: 'DELETE' }).catch((error) => {
    if (!isStatus(error, 404)) throw error;
  });
}

/** Returns the name of the new check, which takes the place of the earlier ones. */
export async function startCheck(disk: Disk, consent: Consent, earlier: DiskCheck[]): Promise<string> {
  await Promise.all(earlier.map(removeCheck));
  const name = `${disk.metadata.name}-${Date.now()}`;
  const spec = { disk: disk.metadata.name, uuid: disk.spec.uuid, node: disk.spec.node, ...consent };
  const body = { apiVersion: 'hearth.dev/v1', kind: 'DiskCheck', metadata: { name }, spec };
  await request(collectionPath('diskchecks'), { method: 'POST', body });
  return name;
}
