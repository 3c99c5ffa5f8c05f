/** What a restore would take, and the answers to one that waits. */

import { call, request } from './client';
import type { Schemas } from './generated/api';
import { type BackupTarget, type Metadata, objectPath, type Restore } from './resources';

export type RestoreSource = Schemas['RestoreSource'];

const AWAITS_FILES = 'hearth.dev/awaits-files';
const DISCARD_KEPT_FILES = 'hearth.dev/discard-kept-files';

const patch = (path: string, body: object) =>
  request(path, { method: 'PATCH', contentType: 'application/merge-patch+json', body });

/** The server chooses, as it does for the restore itself. */
export const loadChoice = (
  { metadata }: BackupTarget,
  item: string,
  { name: backup, installation }: Schemas['SavedBackup'],
) => call('GET /hearth/v1/backup-targets/{name}/choice', { path: metadata, query: { item, backup, installation } });

export const loadSpace = (body: Schemas['RestoreSpec']) => call('POST /hearth/v1/restore-space', { body });

/** Without `to`, what was on the disk goes to that of Hearth's data. */
export function declareLost({ metadata, spec }: Restore, name: string, to?: string) {
  const others = (spec.lostDisks ?? []).filter((disk) => disk.name !== name);
  return patch(objectPath('restores', metadata), { spec: { lostDisks: [...others, { name, to }] } });
}

export const isDiscarding = ({ metadata }: Restore) => metadata.annotations?.[DISCARD_KEPT_FILES] === 'true';

/** Whether it has kept changed files that no admin has decided to keep. */
export const hasKeptFiles = (restore: Restore) =>
  !!restore.status?.keptFiles && (isDiscarding(restore) || !restore.metadata.annotations?.['hearth.dev/accepted']);

export const discardKeptFiles = ({ metadata }: Restore) =>
  patch(objectPath('restores', metadata), { metadata: { annotations: { [DISCARD_KEPT_FILES]: 'true' } } });

export const awaitsFiles = ({ metadata }: { metadata: Metadata }) => metadata.annotations?.[AWAITS_FILES] === 'true';

/** It is backed up as it is from then on. */
export const giveUpFiles = (kind: 'app' | 'folder', metadata: Metadata) =>
  patch(objectPath(`${kind}s`, metadata), { metadata: { annotations: { [AWAITS_FILES]: 'false' } } });
