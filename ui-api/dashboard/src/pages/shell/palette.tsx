/** The search: apps, pages, settings, the App Store, the manual and files. Loaded after the first page. */

import { createSpotlight, Spotlight, type SpotlightActionData, useSpotlight } from '@mantine/spotlight';
import { useOverview } from '../../api/overview';
import '@mantine/spotlight/styles.css';
import { useNavigate } from '@tanstack/react-router';
import { ArrowRight, ExternalLink, Search, SlidersHorizontal } from 'lucide-react';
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
import { type AppSetting, rankResults } from './palette-ranking';
import { FolderSource, useFolderActions, useManualActions, useOfferActions } from './palette-search';
import { listSettings } from './palette-settings';
import { findPlace, findTab, PLACES } from './places';
import { revealLabel } from './reveal-label';

const [store, palette] = createSpotlight();
export const openPalette = palette.open;

/** Spotlight selects its first action only when a key is typed, and files and the manual arrive after that. */
function selectFirstUnlessSelected(): void {
  const list = document.getElementById(store.getState().listId);
  if (!list || list.querySelector('[data-selected]')) return;
  list.querySelector('[data-action]')?.setAttribute('data-selected', 'true');
  store.updateState((state) => ({ ...state, selected: 0 }));
}

/** Where a page is in the navigation, such as "Settings › Server". */
function locationOf(path: string): string {
  const [pathname = ''] = path.split('?');
  const place = findPlace(pathname);
  return [place?.title, place && findTab(place, pathname)?.title].filter(Boolean).join(' › ');
}

export default function Palette({ apps }: { apps: App[] }) {
  const navigate = useNavigate();
  const { opened, query } = useSpotlight(store);
  const [folders, setFolders] = useState<Entry[]>([]);
  const folderActions = useFolderActions(folders);
  const [offers, manual] = [useOfferActions(opened), useManualActions(opened)];
  const hasShares = !isHosted() && !openedBundle();
  const [openFolders, setOpenFolders] = useState<OpenFolders>(hasShares ? undefined : []);
  const { bins, files, nothingFound } = useFileActions(openFolders, opened ? query.trim() : '');
  const ofApp = (app: App): SpotlightActionData[] => {
    const [id, label, description] = [app.metadata.uid ?? app.metadata.name, appName(app), appPurpose(app)];
    const url = openUrl(app);
    const details = {
      id,
      label,
      description,
      // A renamed app is still found by its first name.
      keywords: [app.metadata.name, keywordsOf(app.metadata.name, app.spec.compose)],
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
  const tasks = listDestinations().map(({ id, path, label, keywords, section }) => ({
    id,
    label,
    // A task is also found by the name of its page.
    keywords: [keywords, tabs.find((tab) => tab.path === path)?.title ?? ''],
    leftSection: <ArrowRight className="i" />,
    onClick: () => navigate({ href: path }).then(() => section && revealLabel(section)),
  }));
  const settings = listSettings().map(({ path, label, keywords }) => ({
    id: `${path} ${label}`,
    label,
    keywords,
    description: locationOf(path),
    leftSection: <SlidersHorizontal className="i" />,
    onClick: () => navigate({ href: path }).then(() => revealLabel(label)),
  }));
  const settingsOfApp = (app: App) => ({
    names: `${appName(app)} ${app.metadata.name}`,
    resultFor: ({ label, tab }: AppSetting) => ({
      id: `${paths.app(app.metadata, tab)} ${label}`,
      label,
      description: label === t.details.tabs[tab] ? appName(app) : `${appName(app)} › ${t.details.tabs[tab]}`,
      leftSection: <AppPicture app={app} />,
      onClick: () => navigate({ to: paths.app(app.metadata, tab) }).then(() => revealLabel(label)),
    }),
  });
  const withoutApp = ({ label }: AppSetting) => ({
    id: `app ${label}`,
    label,
    description: t.search.needsApp,
    leftSection: <SlidersHorizontal className="i" />,
    onClick: () => navigate({ to: paths.store }),
  });
  const search = () => {
    const named = [...shared, ...shortcuts, ...places, ...folderActions, ...tasks, ...bins, ...settings];
    const features = [...apps.flatMap(ofApp), ...named];
    const isShown = (app: App) => `${location.pathname}/`.startsWith(`${paths.app(app.metadata)}/`);
    const shownFirst = apps.toSorted((a, b) => Number(isShown(b)) - Number(isShown(a)));
    const sources = { features, apps: shownFirst.map(settingsOfApp), withoutApp, offers, manual };
    return [...rankResults<SpotlightActionData>(query, sources), ...files];
  };
  const results = opened ? search() : [];
  const hasResults = query.trim() !== '' && results.length > 0;
  useEffect(() => {
    if (hasResults) selectFirstUnlessSelected();
  }, [hasResults]);
  const spotlight = (
    <Spotlight
      store={store}
      actions={results}
      filter={() => results}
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
