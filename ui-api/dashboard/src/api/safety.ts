/** The server's answer to "would it come back?". No screen works that out for itself. */
import { useQuery } from '@tanstack/react-query';
import { useEffect } from 'react';
import { useBackups, useTargets } from './backup-targets';
import { call } from './client';
import type { Schemas } from './generated/api';
import { useConnection, useObjects } from './live';
import { MAIN } from './machines';
import type { App, Disk, Folder, Share } from './resources';

export type Safety = Schemas['Safety'];
export type ItemSafety = Schemas['ItemSafety'];
export type Rating = Safety['rating'];
export type Hardware = ItemSafety['hardware'][number];

/** A backup becomes overdue, and a drive is unplugged, without any event. */
const POLL_INTERVAL_MS = 30_000;
const RETRY_INTERVAL_MS = 5000;
const TIMEOUT_MS = 20_000;
/** A tab in the background does not poll, so its answer can be older. */
const MAX_AGE_MS = 2 * POLL_INTERVAL_MS;

export interface SafetyAnswer {
  /** Only while it is current. */
  safety?: Safety;
  isLoading: boolean;
  error: Error | null;
}

/** A text that changes with everything that the answer depends on, but not with each step of a progress bar. */
function useFingerprint(): string | undefined {
  const targets = useTargets();
  const backups = useBackups();
  const data = [useObjects<App>('apps'), useObjects<Folder>('folders')];
  const shares = useObjects<Share>('shares').items;
  const disks = useObjects<Disk>('disks');
  if (![targets, backups, disks, ...data].every(({ isComplete }) => isComplete)) return undefined;
  return String([
    [...targets.items, ...disks.items].map(({ metadata }) => metadata.resourceVersion),
    shares.map(({ metadata }) => [metadata.uid, metadata.generation]),
    backups.items.map(({ status }) => status?.phase),
    data.map(({ items }) =>
      items.map(({ metadata, status }) => [metadata.uid, metadata.generation, status?.summary, status?.storage]),
    ),
  ]);
}

/** The fingerprint at the time of the last request. All components share one. */
let requested: string | undefined;

/** For admins. */
export function useSafety(): SafetyAnswer {
  const fingerprint = useFingerprint();
  const { isLive } = useConnection();
  const { data, dataUpdatedAt, error, isFetching, refetch } = useQuery({
    queryKey: ['safety'],
    queryFn: () => {
      requested = fingerprint;
      return call('GET /hearth/v1/safety', { signal: AbortSignal.timeout(TIMEOUT_MS) });
    },
    enabled: fingerprint !== undefined && isLive,
    refetchInterval: ({ state }) => (state.error ? RETRY_INTERVAL_MS : POLL_INTERVAL_MS),
    retry: false,
    gcTime: 0,
  });
  useEffect(() => {
    // A request under way is not cancelled, or a slow server would never get to answer.
    if (fingerprint !== undefined && fingerprint !== requested && !isFetching) void refetch({ cancelRefetch: false });
  }, [fingerprint, isFetching, refetch]);
  const isCurrent = isLive && !error && Date.now() - dataUpdatedAt < MAX_AGE_MS;
  const isLoading = fingerprint === undefined || (isLive && !data && !error);
  return { safety: isCurrent ? data : undefined, isLoading, error };
}

export const findItem = (safety: Safety | undefined, name: string) => safety?.items.find(({ item }) => item === name);

/** The empty name means the disk of Hearth's own data. That of a joined machine holds no backups. */
export function findDiskSafety(safety: Safety | undefined, machine: string, name: string) {
  return name || machine === MAIN ? safety?.disks.find(({ disk }) => (disk ?? '') === name) : undefined;
}

/** Whether the item would share a drive with all its backups on that disk. Without an item, it is about a new one. */
export function endangers(safety: Safety | undefined, machine: string, name: string, item?: string): boolean {
  const disk = findDiskSafety(safety, machine, name);
  if (!safety || !disk?.targets.length) return false;
  if (item) return disk.endangers.includes(item);
  // Every target includes what is new.
  return safety.targets.every((target) => disk.targets.includes(target.name));
}
