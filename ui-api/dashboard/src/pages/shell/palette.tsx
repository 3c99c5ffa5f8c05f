/** The search: apps, places, what can be done, and files. Loaded after the first page. */

import { createSpotlight, Spotlight, type SpotlightActionData, useSpotlight } from '@mantine/spotlight';
import { useOverview } from '../../api/overview';
import '@mantine/spotlight/styles.css';
import { useNavigate } from '@tanstack/react-router';
import { ArrowRight, ExternalLink, Search } from 'lucide-react';
import { useEffect, useState } from 'react';
import { openedBundle } from '../../api/bundle';
import type { App } from '../../api/resources';
import { isHosted } from '../../api/sign-in';
import { openUrl } from '../../kinds/app/address';
import { shortcutUrl } from '../../kinds/app/page-addresses';
import { AppPicture } from '../../kinds/app/picture';
import { appName, appPurpose, canOpen, sharedAppName } from '../../kinds/app/status';
import { keywordsOf } from '../../lib/search';
import { canVisit, paths } from '../../paths';
import { t } from '../../texts/texts';
import type { Entry } from '../shares/entries';
import { listDestinations } from './palette-destinations';
import { OpenFolderSource, type OpenFolders, useFileActions } from './palette-files';
import { FolderSource, filterActions, useFurtherActions } from './palette-search';
import { PLACES } from './places';

const [store, palette] = createSpotlight();
export const openPalette = palette.open;

/** Spotlight selects its first action only when a key is typed, and files arrive after that. */
function selectFirstUnlessSelected(): void {
  const list = document.getElementById(store.getState().listId);
  if (!list || list.querySelector('[data-selected]')) return;
  list.querySelector('[data-action]')?.setAttribute('data-selected', 'true');
  store.updateState((state) => ({ ...state, selected: 0 }));
}

export default function Palette({ apps }: { apps: App[] }) {
  const navigate = useNavigate();
  const { opened, query } = useSpotlight(store);
  const [folders, setFolders] = useState<Entry[]>([]);
  const further = useFurtherActions(opened, folders);
  const hasShares = !isHosted() && !openedBundle();
  const [openFolders, setOpenFolders] = useState<OpenFolders>(hasShares ? undefined : []);
  const { bins, files, nothingFound } = useFileActions(openFolders, opened ? query.trim() : '');
  const hasFiles = files.length > 0;
  useEffect(() => {
    if (hasFiles) selectFirstUnlessSelected();
  }, [hasFiles]);
  const ofApp = (app: App): SpotlightActionData[] => {
    const [id, label, description] = [app.metadata.uid ?? app.metadata.name, appName(app), appPurpose(app)];
    const url = openUrl(app);
    const details = {
      id,
      label,
      description,
      // A renamed app is still found by its first name.
      keywords: [app.metadata.name, keywordsOf(app.metadata.name, app.spec.compose), t.search.appTasks],
      leftSection: <AppPicture app={app} />,
      onClick: () => navigate({ to: paths.app(app.metadata) }),
    };
    if (!url || !canOpen(app)) return [details];
    const open = {
      id: `${id}-open`,
      label: t.app.openNamed(label),
      description: url,
      leftSection: <ExternalLink className="i" />,
      onClick: () => void window.open(url),
    };
    return [details, open];
  };
  const overview = useOverview();
  const shortcuts = (overview?.shortcuts ?? []).map((shortcut) => ({
    id: `${shortcut.namespace}/${shortcut.name}.shortcut`,
    label: t.app.openNamed(shortcut.displayName),
    leftSection: <ExternalLink className="i" />,
    onClick: () => void window.open(shortcutUrl(shortcut), '_blank', 'noreferrer'),
  }));
  const shared = (overview?.sharedApps ?? []).map((app) => ({
    id: app.url,
    label: t.app.openNamed(sharedAppName(app)),
    keywords: keywordsOf(app.name),
    leftSection: <ExternalLink className="i" />,
    onClick: () => void window.open(openUrl({ spec: app, status: app })),
  }));
  const places = PLACES.filter(({ path }) => canVisit(path)).map(({ path, title, Icon }) => ({
    id: path,
    label: title,
    leftSection: <Icon className="i" />,
    onClick: () => navigate({ to: path }),
  }));
  const tabs = PLACES.flatMap((place) => place.tabs);
  const tasks = listDestinations().map(({ id, path, label, keywords }) => ({
    id,
    label,
    // A task is also found by the name of its page.
    keywords: [keywords, tabs.find((tab) => tab.path === path)?.title ?? ''],
    leftSection: <ArrowRight className="i" />,
    onClick: () => navigate({ href: path }),
  }));
  const named = [...shared, ...shortcuts, ...places, ...tasks, ...bins, ...further];
  const spotlight = (
    <Spotlight
      store={store}
      actions={opened ? [...apps.flatMap(ofApp), ...named] : []}
      filter={(search, actions) => [...filterActions(search, actions), ...files]}
      attributes={{ content: { 'aria-label': t.shell.search } }}
      shortcut={null}
      highlightQuery
      centered={false}
      yOffset="12vh"
      size={560}
      overlayProps={{ blur: 0 }}
      scrollable
      nothingFound={nothingFound}
      searchProps={{
        leftSection: <Search className="i" />,
        placeholder: t.shell.searchHint,
        'aria-label': t.shell.search,
      }}
    />
  );
  return (
    <>
      {opened && <FolderSource onChange={setFolders} />}
      {opened && hasShares && <OpenFolderSource onChange={setOpenFolders} />}
      {spotlight}
    </>
  );
}
