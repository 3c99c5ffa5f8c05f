/** Users know one thing, a folder. Here it is put together from Folders, Shares and what others share. Pure. */

import { DISPLAY_NAME, type Folder, HOUSEHOLD, type Share } from '../../api/resources';
import type { SharedWithMe, ShareTarget } from '../../api/shares';
import { capitalise } from '../../lib/field-name';
import { folderDescription } from '../../lib/folder-description';
import { folderName } from '../../lib/folder-name';
import { t } from '../../texts/texts';
import type { MarkName } from '../../ui/mark';

const texts = t.shares;
const OWN_FOLDER = 'files';

export interface Entry extends ShareTarget {
  title: string;
  description?: string | null;
  source?: Folder;
  share?: Share;
  /** Instead of the objects, if they belong to somebody else. */
  received?: SharedWithMe;
}

export function listEntries(
  folders: Folder[],
  shares: Share[],
  received: SharedWithMe[],
  nameOf: (user: string) => string,
): Entry[] {
  const titleOf = (namespace: string, name: string) =>
    name === namespace ? texts.filesOf(nameOf(name)) : folderName(name);
  const entryOf = (namespace: string, name: string, folder: string, share?: Share): Entry => {
    const [parent = '', part] = folder.split('/');
    const source = folders.find(({ metadata }) => metadata.namespace === namespace && metadata.name === parent);
    const title = (!part && source?.metadata.annotations?.[DISPLAY_NAME]) || titleOf(namespace, name);
    const description = part
      ? texts.partOf(folderName(parent))
      : folderDescription(source?.spec.description) || undefined;
    return { namespace, name, folder, title, description, source, share };
  };
  const entries = shares.map((share) =>
    entryOf(share.metadata.namespace ?? HOUSEHOLD, share.metadata.name, share.spec.folder, share),
  );
  const isTaken = (name: string) => entries.some((entry) => entry.name === name);
  for (const other of received.filter(({ name }) => !isTaken(name))) {
    entries.push({ ...entryOf(other.namespace, other.name, ''), description: other.description, received: other });
  }
  for (const { namespace = HOUSEHOLD, name: folder } of folders.map(({ metadata }) => metadata)) {
    if (entries.some((entry) => entry.namespace === namespace && entry.folder === folder)) continue;
    let name = namespace === HOUSEHOLD ? folder : folder === OWN_FOLDER ? namespace : `${namespace}-${folder}`;
    while (isTaken(name)) name += '-folder';
    entries.push(entryOf(namespace, name, folder));
  }
  const rank = ({ namespace }: Entry) => Number(namespace !== HOUSEHOLD);
  return entries.sort((a, b) => rank(a) - rank(b) || a.title.localeCompare(b.title));
}

export function usersOf({ share }: Entry): string[] {
  return [...new Set([...(share?.spec.write ?? []), ...(share?.spec.read ?? [])])];
}

export const isShared = (entry: Entry) => entry.received !== undefined || usersOf(entry).length > 0;

/** A personal folder that only its owner may open. */
const isPrivate = (entry: Entry) => usersOf(entry).join() === entry.namespace;

export function stateOf(entry: Entry): [MarkName, string] {
  const { states } = texts;
  if (entry.received) return entry.received.isAvailable ? ['ready', states.shared] : ['wait', states.unavailable];
  const { summary, reason } = (entry.share ?? entry.source)?.status ?? {};
  const isAvailable = entry.share ? entry.share.status?.available : summary === 'Ready';
  // A share that was changed outside Hearth still opens.
  const isFine = isAvailable && summary !== 'NeedsYou' && summary !== 'Degraded';
  if (isFine && isPrivate(entry)) return ['ready', states.private];
  if (isFine) return isShared(entry) ? ['ready', states.shared] : ['stopped', states.unshared];
  if (!reason || summary === 'Progressing' || summary === 'Removing' || reason === 'DependencyNotReady')
    return ['busy', states.busy];
  if (reason === 'FolderMissing') return ['wait', states.missing];
  if (reason === 'BackendUnavailable' || summary === 'Paused') return ['flaw', states.unavailable];
  return ['need', capitalise(t.reasons[reason]?.state ?? states.unavailable)];
}
