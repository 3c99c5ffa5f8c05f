/** How the search finds things, and what it finds besides installed apps and pages. */
import type { SpotlightActionData, SpotlightFilterFunction } from '@mantine/spotlight';
import { useNavigate } from '@tanstack/react-router';
import { Folder as FolderIcon } from 'lucide-react';
import { useEffect } from 'react';
import { openedBundle } from '../../api/bundle';
import { obstacleOf, usePackages } from '../../api/packages';
import { Picture } from '../../kinds/app/picture';
import { findByWords } from '../../lib/search';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import type { Entry } from '../shares/entries';
import { useEntries } from '../shares/use-entries';
import { keywordsOfPackage, listPackages } from '../store/search';
import { useCopies } from '../store/use-copies';

/** A word such as "restart" matches every app, and they must not crowd out the places. */
const MAX_APPS = 5;
const MAX_ACTIONS = 8;

export const filterActions: SpotlightFilterFunction = (search, actions) => {
  const found = findByWords(actions as SpotlightActionData[], search, ({ label, keywords = [], description }) => [
    label,
    [keywords, description].flat().join(' '),
  ]);
  const apps = found.filter(({ keywords }) => [keywords].flat().includes(t.search.appTasks));
  return (search.trim() ? found.filter((action) => apps.indexOf(action) < MAX_APPS) : found).slice(0, MAX_ACTIONS);
};

/** The folders, and the apps of the Store that the home does not have. */
export function useFurtherActions(isOpen: boolean, folders: Entry[]): SpotlightActionData[] {
  const navigate = useNavigate();
  const isNeeded = isOpen && !openedBundle();
  const packages = usePackages(isNeeded, Number.POSITIVE_INFINITY).data ?? [];
  const copyOf = useCopies(isNeeded);
  if (!isOpen) return [];
  const offers = listPackages(packages).filter((item) => !obstacleOf(item) && !copyOf(item.metadata.name));
  return [
    ...folders.map((folder) => ({
      id: paths.share(folder),
      label: folder.title,
      description: t.search.folder,
      leftSection: <FolderIcon className="i" />,
      onClick: () => navigate({ to: paths.share(folder) }),
    })),
    ...offers.map((item) => ({
      id: paths.package(item.metadata.name),
      label: item.spec.title,
      description: t.search.inStore(item.spec.summary),
      keywords: keywordsOfPackage(item),
      leftSection: <Picture name={item.spec.icon} />,
      onClick: () => navigate({ to: paths.package(item.metadata.name) }),
    })),
  ];
}

/** Mounted only while the search is open, so that other pages do not subscribe to folders. */
export function FolderSource({ onChange }: { onChange: (folders: Entry[]) => void }) {
  const { entries } = useEntries();
  const key = entries.map((entry) => paths.share(entry) + entry.title).join();
  // biome-ignore lint/correctness/useExhaustiveDependencies: the list is new at every render, and the key is not
  useEffect(() => onChange(entries), [key]);
  return null;
}
