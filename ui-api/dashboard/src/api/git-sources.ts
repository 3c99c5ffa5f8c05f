/** The Git repositories that the server follows. */
import { useQuery } from '@tanstack/react-query';
import { call, request } from './client';
import { useObjects } from './live';
import { type GitSource, objectPath } from './resources';
import { removeSecretOf } from './secrets';

const PLURAL = 'gitsources';
const SYNC_REQUEST = 'hearth.dev/reconcile-requested-at';

export const useGitSources = () => useObjects<GitSource>(PLURAL);

export const shortCommit = (commit: string) => commit.slice(0, 10);

/** Creates a source, or changes `stored`. The stored credentials stay unless they are replaced or the URL changes. */
export async function saveGitSource(
  name: string,
  settings: GitSource['spec'],
  credentials: Record<string, string>,
  stored?: GitSource,
): Promise<void> {
  const kept = stored?.spec.url === settings.url ? stored : undefined;
  const spec = { ...settings, suspend: stored?.spec.suspend, credentials: kept?.spec.credentials };
  await call('POST /hearth/v1/save', {
    body: {
      kind: 'GitSource',
      mode: kept ? 'Merge' : stored ? 'Replace' : 'Create',
      name,
      spec,
      credentials: Object.keys(credentials).length > 0 ? credentials : undefined,
    },
  });
}

const patch = ({ metadata }: GitSource, body: object) =>
  request(objectPath(PLURAL, metadata), { method: 'PATCH', body, contentType: 'application/merge-patch+json' });

export const requestSync = (source: GitSource) =>
  patch(source, { metadata: { annotations: { [SYNC_REQUEST]: new Date().toISOString() } } });

export const setSuspended = (source: GitSource, suspend: boolean) => patch(source, { spec: { suspend } });

/** Whether the status is older than the last change or sync request. */
export const isSyncing = ({ metadata, status }: GitSource) =>
  status?.observedGeneration !== metadata.generation ||
  (status?.lastHandledReconcileAt ?? undefined) !== metadata.annotations?.[SYNC_REQUEST];

export async function disconnectGitSource(source: GitSource): Promise<void> {
  await request(objectPath(PLURAL, source.metadata), { method: 'DELETE' });
  await removeSecretOf(PLURAL, source, `git-${source.metadata.name}`);
}

/** The objects that the fetched commit declares, and whether adoption would change or create them. */
export const useAdoptionPreview = ({ metadata, status }: GitSource) =>
  useQuery({
    queryKey: ['adoption', metadata.uid, status?.fetchedCommit, status?.unmanaged],
    queryFn: () => call('POST /hearth/v1/manifests/adopt', { body: { gitSource: metadata.name, dryRun: true } }),
    gcTime: 0,
  });

export const adoptObjects = ({ metadata }: GitSource, commit?: string | null) =>
  call('POST /hearth/v1/manifests/adopt', { body: { gitSource: metadata.name, commit } });

export const decideRemoval = (id: string, remove: boolean) =>
  call('POST /hearth/v1/manifests', { body: { id, remove } });
