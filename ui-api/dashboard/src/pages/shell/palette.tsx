/** The search: apps, places and what can be done. Loaded after the first page. */

import { createSpotlight, Spotlight, type SpotlightActionData, useSpotlight } from '@mantine/spotlight';
import { useOverview } from '../../api/overview';
import '@mantine/spotlight/styles.css';
import { useNavigate } from '@tanstack/react-router';
import { ArrowRight, ExternalLink, Search } from 'lucide-react';
import { useState } from 'react';
import type { App } from '../../api/resources';
import { openUrl } from '../../kinds/app/address';
import { shortcutUrl } from '../../kinds/app/page-addresses';
import { AppPicture } from '../../kinds/app/picture';
import { appName, appPurpose, canOpen, sharedAppName } from '../../kinds/app/status';
import { keywordsOf } from '../../lib/search';
import { canVisit, paths } from '../../paths';
import { t } from '../../texts/texts';
import type { Entry } from '../shares/entries';
import { FolderSource, filterActions, useFurtherActions } from './palette-search';
import { ADVANCED, PLACES, SHARES } from './places';

const [store, palette] = createSpotlight();
export const openPalette = palette.open;
const pathOf = (task: string) => paths[task as keyof typeof t.shell.tasks];

export default function Palette({ apps }: { apps: App[] }) {
  const navigate = useNavigate();
  const { opened } = useSpotlight(store);
  const [folders, setFolders] = useState<Entry[]>([]);
  const further = useFurtherActions(opened, folders);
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
  const places = [...new Set([...PLACES, SHARES, ADVANCED])]
    .filter(({ path }) => canVisit(path))
    .map(({ path, title, Icon }) => ({
      id: path,
      label: title,
      keywords: t.search.places[path],
      leftSection: <Icon className="i" />,
      onClick: () => navigate({ to: path }),
    }));
  const tasks = Object.entries(t.shell.tasks)
    .filter(([page]) => canVisit(pathOf(page)))
    .map(([page, words]) => ({
      id: page,
      ...words,
      leftSection: <ArrowRight className="i" />,
      onClick: () => navigate({ to: pathOf(page) }),
    }));
  const spotlight = (
    <Spotlight
      store={store}
      actions={opened ? [...apps.flatMap(ofApp), ...shared, ...shortcuts, ...places, ...tasks, ...further] : []}
      filter={filterActions}
      attributes={{ content: { 'aria-label': t.shell.search } }}
      shortcut={null}
      highlightQuery
      centered={false}
      yOffset="12vh"
      size={560}
      overlayProps={{ blur: 0 }}
      limit={8}
      scrollable
      nothingFound={t.shell.searchEmpty}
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
      {spotlight}
    </>
  );
}
