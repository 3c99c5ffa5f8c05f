/** What an approval allows. Drives go by their model and size, since nobody knows the ID of a file system. */
import { MAIN } from '../api/machines';
import type { FixRequest } from '../api/overview';
import { type Drive, driveName, useStorage } from '../api/storage';
import { t } from '../texts/texts';
import './approve-button.css';

const texts = t.drives.grants;

interface Privilege {
  Erase?: { fingerprints: string[]; uuid: string };
  Disk?: string;
  BackupLocation?: string;
  BackupRetention?: { daily: number; weekly: number; monthly: number };
}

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
}

/** `sentences` has one for each grant in the request. */
export function GrantList({ request, sentences }: { request: FixRequest; sentences: string[] }) {
  const { grants = [] } = request.body as { grants?: { privilege: Privilege }[] };
  const all = grants.map(({ privilege }) => privilege);
  const isAboutDrives = all.some(({ Erase, Disk, BackupLocation }) => Erase || Disk || BackupLocation);
  const drives = useStorage([], MAIN, isAboutDrives).data?.drives ?? [];
  const lines = sentences.map((line, index) => explain(all[index] ?? {}, all, drives) ?? line);
  // What cannot be undone comes first.
  const erased = lines.filter((_, index) => all[index]?.Erase);
  return (
    <ul>
      {[...new Set([...erased, ...lines])].map((line) => (
        <li key={line}>{line}</li>
      ))}
    </ul>
  );
}
