/** The downloads of `real-apps/qbittorrent.ts`. Each restart ends Anna's session, and asking for the version renews it. */
import { openQbittorrent } from '../real-apps/qbittorrent';
import type { Job, Visit } from './story';

export async function openDownloads(visit: Visit): Promise<Job> {
  const session = await openQbittorrent(visit);
  return {
    ...session,
    add: (name) => session.version().then(() => session.add(name)),
    list: () => session.version().then(session.list),
  };
}
