/** Moves entries that are dragged onto an element with `data-drop-path`: a folder of the list, or a breadcrumb. */
import { useMediaQuery, useWindowEvent } from '@mantine/hooks';
import { type DragEvent as ReactDragEvent, useRef } from 'react';
import { type FileEntry, parentOf } from '../../api/files';
import type { Workplace } from './actions';

const MEDIA_TYPE = 'application/x-hearth-entries';

/** Returns what starts a drag, or nothing where entries cannot be dragged. */
export function useEntryDrag({ folder, place, tasks }: Workplace) {
  const dragged = useRef<string[]>([]);
  const marked = useRef<HTMLElement>(undefined);
  // On a touch screen, a long press opens the menu instead.
  const isTouched = useMediaQuery('(pointer: coarse)', false, { getInitialValueInEffect: false });

  function goalOf({ target, dataTransfer }: DragEvent): HTMLElement | undefined {
    if (!dataTransfer?.types.includes(MEDIA_TYPE) || !(target instanceof Element)) return undefined;
    const element = target.closest<HTMLElement>('[data-drop-path]') ?? undefined;
    const goal = element?.dataset.dropPath;
    const isInsideItself = dragged.current.some((path) => `${goal}/`.startsWith(`${path}/`));
    return isInsideItself || dragged.current.every((path) => parentOf(path) === goal) ? undefined : element;
  }

  function mark(element?: HTMLElement): void {
    marked.current?.removeAttribute('data-is-goal');
    element?.setAttribute('data-is-goal', '');
    marked.current = element;
  }

  function accept(event: DragEvent): void {
    mark(goalOf(event));
    if (marked.current) event.preventDefault();
  }

  useWindowEvent('dragenter', accept);
  useWindowEvent('dragover', accept);
  useWindowEvent('drop', (event) => {
    const path = goalOf(event)?.dataset.dropPath;
    mark(undefined);
    if (path === undefined) return;
    event.preventDefault();
    void tasks.transfer('move', dragged.current, { share: place.share, path });
    dragged.current = [];
  });
  useWindowEvent('dragend', () => {
    mark(undefined);
    dragged.current = [];
  });

  if (isTouched || folder.right !== 'write' || place.trash || tasks.unavailable) return undefined;
  return ({ dataTransfer }: ReactDragEvent, entries: FileEntry[]) => {
    dragged.current = entries.map(({ path }) => path);
    dataTransfer.setData(MEDIA_TYPE, String(entries.length));
    dataTransfer.effectAllowed = 'move';
  };
}
