/** What a restore would take, and the answers to one that waits. */
import type { Responses } from './bodies';
import { request } from './client';
import { type BackupTarget, type Metadata, objectPath, type Restore } from './resources';

export type RestoreSource = Responses['RestoreSource'];

const AWAITS_FILES = 'hearth.dev/awaits-files';

const patch = (path: string, body: object) =>
  request(path, { method: 'PATCH', contentType: 'application/merge-patch+json', body });

/** The server chooses, as it does for the restore itself. */
export function loadChoice({ metadata }: BackupTarget, query: Record<string, string>) {
  const path = `/hearth/v1/backup-targets/${encodeURIComponent(metadata.name)}/choice?${new URLSearchParams(query)}`;
  return request<Responses['RestoreChoice']>(path);
}

/** Without `to`, what was on the disk goes to that of Hearth's data. */
export function declareLost({ metadata, spec }: Restore, name: string, to?: string) {
  const others = (spec.lostDisks ?? []).filter((disk) => disk.name !== name);
  return patch(objectPath('restores', metadata), { spec: { lostDisks: [...others, { name, to }] } });
}

export const awaitsFiles = ({ metadata }: { metadata: Metadata }) => metadata.annotations?.[AWAITS_FILES] === 'true';

/** It is backed up as it is from then on. */
export const giveUpFiles = (kind: 'app' | 'folder', metadata: Metadata) =>
  patch(objectPath(`${kind}s`, metadata), { metadata: { annotations: { [AWAITS_FILES]: 'false' } } });
