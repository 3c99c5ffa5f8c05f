/** What an approval allows. Drives go by their model and size, since nobody knows the ID of a file system. */
import { MAIN } from '../api/machines';
import type { FixRequest } from '../api/overview';
import { type Drive, driveName, useStorage } from '../api/storage';
import { t } from '../texts/texts';

const texts = t.drives.grants;
/** How a grant names a directory on a file system. */
const ON_DISK = /^\/.* on the disk [\dA-Fa-f-]+$/;

interface Privilege {
  Erase?: { fingerprints: string[]; uuid: string };
  Disk?: string;
  BackupLocation?: string;
  BackupRetention?: { daily: number; weekly: number; monthly: number };
}

export const grantsOf = ({ body }: FixRequest) =>
  (body as { grants?: { privilege: Privilege }[] } | undefined)?.grants ?? [];

function explain(privilege: Privilege, all: Privilege[], drives: Drive[]): string | undefined {
  const { Erase, Disk, BackupLocation, BackupRetention: keep } = privilege;
  if (keep) return texts.retention(keep.daily, keep.weekly, keep.monthly);
  if (Erase) {
    const found = drives.filter(({ fingerprint }) => Erase.fingerprints.includes(fingerprint));
    return found.length === Erase.fingerprints.length ? texts.erase(found.map(driveName).join(' + ')) : undefined;
  }
  const isIts = (uuid?: string | null) => !!uuid && (Disk === uuid || !!BackupLocation?.endsWith(` ${uuid}`));
  if (all.some((other) => isIts(other.Erase?.uuid))) return Disk ? texts.newDisk : texts.newBackups;
  for (const drive of drives) {
    const partition = drive.partitions.find(({ uuid }) => isIts(uuid));
    if (!partition) continue;
    const name = [partition.label && t.files.quoted(partition.label), driveName(drive)].filter(Boolean).join(', ');
    return Disk ? texts.disk(name) : texts.backups(name);
  }
  if (Disk) return t.approvals.unseenDisk;
  if (BackupLocation && ON_DISK.test(BackupLocation)) return t.approvals.unseenBackups;
}

/** `sentences` has one for each grant in the request. Returns nothing while the drives are being read. */
export function useGrantLines(request: FixRequest, sentences: string[]): string[] | undefined {
  const all = grantsOf(request).map(({ privilege }) => privilege);
  const isAboutDrives = all.some(({ Erase, Disk, BackupLocation }) => Erase || Disk || BackupLocation);
  const { data, isLoading } = useStorage([], MAIN, isAboutDrives);
  const drives = data?.drives ?? [];
  const lines = sentences.map((line, index) => explain(all[index] ?? {}, all, drives) ?? line);
  // What cannot be undone comes first.
  const erased = lines.filter((_, index) => all[index]?.Erase);
  return isLoading ? undefined : [...new Set([...erased, ...lines])];
}
