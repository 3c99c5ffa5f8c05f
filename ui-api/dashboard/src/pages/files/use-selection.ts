import { useRef, useState } from 'react';
import type { FileEntry } from '../../api/files';

export type Selection = ReturnType<typeof useSelection>;

/** The selected entries. A range begins at the entry that was last selected by itself. */
export function useSelection(entries: FileEntry[]) {
  const [paths, setPaths] = useState<ReadonlySet<string>>(new Set());
  const range = useRef<{ start: string; before: ReadonlySet<string> }>(undefined);
  const selected = entries.filter(({ path }) => paths.has(path));
  const indexOf = (path?: string) => entries.findIndex((entry) => entry.path === path);

  function toggle(path: string): void {
    const next = new Set(paths);
    if (!next.delete(path)) next.add(path);
    range.current = { start: path, before: next };
    setPaths(next);
  }

  /** Replaces the last range, so that it can shrink. `from` is its start if there is none yet. */
  function extendTo(path: string, from = path): void {
    const current = range.current && indexOf(range.current.start) >= 0 ? range.current : { start: from, before: paths };
    const ends = [indexOf(current.start), indexOf(path)];
    const between = entries.slice(Math.min(...ends), Math.max(...ends) + 1).map((entry) => entry.path);
    range.current = current;
    setPaths(new Set([...current.before, ...between]));
  }

  function replace(all: FileEntry[]): void {
    range.current = undefined;
    setPaths(new Set(all.map(({ path }) => path)));
  }

  return {
    selected,
    has: (path: string) => paths.has(path),
    /** What a drag or a menu at this entry is about. */
    around: (path: string) => (paths.has(path) ? selected : entries.filter((entry) => entry.path === path)),
    toggle,
    extendTo,
    endRange: () => {
      range.current = undefined;
    },
    selectAll: () => replace(entries),
    clear: () => replace([]),
  };
}
