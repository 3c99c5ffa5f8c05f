/** Entries that were cut or copied. Nothing happens to them until they are pasted. */
import { useState } from 'react';
import type { FileEntry } from '../../api/files';
import { t } from '../../texts/texts';
import type { Workplace } from './actions';

interface Clipped {
  verb: 'move' | 'copy';
  share: string;
  paths: string[];
}

/** Outside React, because each folder has components of its own. */
let remembered: Clipped | undefined;

export type FileClipboard = ReturnType<typeof useClipboard>;

export function useClipboard({ folder, place, tasks }: Workplace) {
  const [held, setHeld] = useState(remembered);
  const isUsable = !folder.isOfApp && !place.trash;
  const clipped = isUsable ? held : undefined;
  const unavailable = tasks.unavailable || (folder.right !== 'write' && t.files.readOnly);

  function hold(next?: Clipped): void {
    remembered = next;
    setHeld(next);
  }

  function clip(verb: Clipped['verb'], entries: FileEntry[]): void {
    if (!isUsable || entries.length === 0 || (verb === 'move' && folder.right !== 'write')) return;
    hold({ verb, share: place.share, paths: entries.map(({ path }) => path) });
  }

  function paste(): void {
    if (!clipped || unavailable) return;
    hold(undefined);
    void tasks.transfer(clipped.verb, clipped.paths, place, { from: clipped.share });
  }

  return { clipped, unavailable, clip, paste, clear: () => hold(undefined) };
}
