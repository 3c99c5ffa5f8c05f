/** Lists the files of a drop, including those in its folders. */
import { joinPath } from '../../api/files';

export interface Dropped {
  /** An item without a file is an empty folder. */
  items: { path: string; file?: File }[];
  unreadable: string[];
}

async function childrenOf(folder: FileSystemDirectoryEntry): Promise<FileSystemEntry[]> {
  const reader = folder.createReader();
  const children: FileSystemEntry[] = [];
  // A reader returns about 100 entries at a time.
  for (;;) {
    const some = await new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject));
    if (some.length === 0) return children;
    children.push(...some);
  }
}

async function collect(entry: FileSystemEntry, parent: string, dropped: Dropped): Promise<void> {
  const path = joinPath(parent, entry.name);
  try {
    if (entry.isFile) {
      const file = await new Promise<File>((resolve, reject) => (entry as FileSystemFileEntry).file(resolve, reject));
      dropped.items.push({ path, file });
      return;
    }
    const children = await childrenOf(entry as FileSystemDirectoryEntry);
    if (children.length === 0) dropped.items.push({ path });
    for (const child of children) await collect(child, path, dropped);
  } catch {
    dropped.unreadable.push(entry.name);
  }
}

export async function listDropped({ items }: DataTransfer, folder: string): Promise<Dropped> {
  const dropped: Dropped = { items: [], unreadable: [] };
  // The browser empties the list as soon as the event has ended.
  const tops = [...items].map((item) => ({ entry: item.webkitGetAsEntry(), file: item.getAsFile() }));
  for (const { entry, file } of tops) {
    if (entry) await collect(entry, folder, dropped);
    else if (file) dropped.items.push({ path: joinPath(folder, file.name), file });
  }
  return dropped;
}
