import { lazy, Suspense } from 'react';
import { useObjects } from '../../api/live';
import type { Folder } from '../../api/resources';

const NasQuestion = lazy(() => import('../backups/nas-question').catch(() => ({ default: () => null })));

/** Only a server with a folder that could be undecided has its backup ratings polled on every page. */
export function BackupQuestion() {
  const isCandidate = ({ spec }: Folder) => spec.path?.startsWith('/mnt/hearth-disks/') && spec.backUp == null;
  return <Suspense>{useObjects<Folder>('folders').items.some(isCandidate) && <NasQuestion />}</Suspense>;
}
