/** The entries of a folder or the results of a search in it, with everything that can be done with them. */
import { useDebouncedValue, useLocalStorage } from '@mantine/hooks';
import { useState } from 'react';
import { type FilePlace, type Sorting, useFolderEntries, useFoundFiles } from '../../api/files';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Choice } from '../../ui/field';
import { Empty, Loading } from '../../ui/states';
import { EntryList } from './entry-list';
import { FolderButtons } from './folder-buttons';
import { Preview } from './preview';
import { FileFailure } from './problems';
import { SelectionBar } from './selection-bar';
import { TaskSheet } from './task-sheet';
import type { OpenFolder } from './use-folders';
import { useTasks } from './use-tasks';

const texts = t.files;
const ORDERS = {
  name: { order: 'name', descending: false },
  nameDescending: { order: 'name', descending: true },
  newest: { order: 'modified', descending: true },
  oldest: { order: 'modified', descending: false },
  largest: { order: 'size', descending: true },
  smallest: { order: 'size', descending: false },
} satisfies Record<string, Sorting>;
type SortingName = keyof typeof ORDERS;
const VIEWS = (['list', 'grid'] as const).map((value) => ({ value, label: texts.views[value] }));

const useRemembered = <T extends string>(key: string, defaultValue: T) =>
  useLocalStorage<T>({ key: `hearth-files-${key}`, defaultValue, getInitialValueInEffect: false });

export function Contents({ folder, place, title }: { folder: OpenFolder; place: FilePlace; title: string }) {
  const [view, setView] = useRemembered<'list' | 'grid'>('view', 'list');
  const [sorting, setSorting] = useRemembered<SortingName>('sorting', 'name');
  const [typed, setTyped] = useState('');
  const [text] = useDebouncedValue(typed.trim(), 250);
  const [selection, select] = useState<ReadonlySet<string>>(new Set());
  const [previewed, preview] = useState<string>();
  const tasks = useTasks(place, () => select(new Set()));
  const listing = useFolderEntries(place, ORDERS[sorting]);
  const found = useFoundFiles(place, text);
  const { error, refetch } = text ? found : listing;
  // A file that arrives between two pages moves another one onto both.
  const listed = listing.data?.pages.flatMap(({ items }) => items.map((entry) => [entry.path, entry] as const));
  const entries = text ? found.data?.items : listed && [...new Map(listed).values()];
  const { total = 0, skipped = 0 } = listing.data?.pages.at(-1) ?? {};
  const loadMore =
    !text && listing.hasNextPage ? () => void listing.fetchNextPage({ cancelRefetch: false }) : undefined;
  const selected = entries?.filter(({ path }) => selection.has(path)) ?? [];
  const shared = { folder, place, tasks };
  return (
    <>
      {!folder.isOfApp && <FolderButtons {...shared} title={title} isEmpty={total === 0} />}
      <div className="files-tools">
        {!place.trash && (
          <input
            className="input"
            type="search"
            aria-label={texts.search}
            placeholder={texts.search}
            value={typed}
            onChange={({ target }) => setTyped(target.value)}
          />
        )}
        {!text && (
          <select
            className="input"
            aria-label={texts.sort}
            value={sorting}
            onChange={({ target }) => setSorting(target.value as SortingName)}
          >
            {Object.entries(texts.orders).map(([value, label]) => (
              <option key={value} value={value}>
                {label}
              </option>
            ))}
          </select>
        )}
        <Choice label={texts.view} options={VIEWS} value={view} onChange={setView} />
      </div>
      <SelectionBar {...shared} {...{ selected, select }} entries={entries ?? []} total={text ? undefined : total} />
      {error && <FileFailure title={t.shell.loadFailed(title)} error={error} onRetry={() => void refetch()} />}
      {!entries && !error && <Loading lines={6} />}
      {entries?.length === 0 && (
        <Empty title={text ? texts.nothingFound(text) : place.trash ? texts.trashEmpty : texts.empty}>
          {!text && !place.trash && folder.right === 'write' && texts.emptyHint}
        </Empty>
      )}
      {entries && <EntryList {...shared} {...{ entries, view, selection, select, preview, loadMore }} />}
      {loadMore && <Button onClick={loadMore}>{texts.showMore}</Button>}
      {text && found.data?.isComplete === false && <p className="small soft">{texts.moreFound}</p>}
      {!text && skipped > 0 && <p className="small soft">{texts.notListed(skipped)}</p>}
      {entries && previewed && <Preview {...{ folder, place, entries, loadMore }} path={previewed} onShow={preview} />}
      <TaskSheet {...shared} />
    </>
  );
}
