import { useMemo } from 'react';
import { type FilePlace, type Sorting, useFolderEntries, useFoundFiles } from '../../api/files';

/** The pages of a folder that are loaded so far, or what a search for `text` has found in it. */
export function useEntries(place: FilePlace, sorting: Sorting, text: string) {
  const listing = useFolderEntries(place, sorting);
  const found = useFoundFiles(place, text);
  const pages = listing.data?.pages;
  const listed = useMemo(() => {
    // A file that arrives between two pages moves another one onto both.
    const pairs = pages?.flatMap(({ items }) => items.map((entry) => [entry.path, entry] as const));
    return pairs && [...new Map(pairs).values()];
  }, [pages]);
  const { error, refetch, isFetching } = text ? found : listing;
  const { total = 0, skipped = 0, purged } = pages?.at(-1) ?? {};
  return {
    entries: text ? found.data?.items : listed,
    error,
    refetch,
    isFetching,
    total,
    skipped,
    purged,
    missingPrograms: [...new Set(pages?.flatMap(({ missingPrograms }) => missingPrograms ?? []))],
    mayFindMore: text !== '' && found.data?.isComplete === false,
    loadMore: !text && listing.hasNextPage ? () => void listing.fetchNextPage({ cancelRefetch: false }) : undefined,
  };
}
