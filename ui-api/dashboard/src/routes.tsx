/** Every page, loaded when it is first needed. */
import {
  createRootRoute,
  createRoute,
  createRouter,
  lazyRouteComponent,
  type RouteComponent,
} from '@tanstack/react-router';
import ChangesTab from './kinds/app/changes-tab';
import LogsTab from './kinds/app/logs-tab';
import OverviewTab from './kinds/app/overview-tab';
import AppPage from './kinds/app/page';
import StatusTab from './kinds/app/status-tab';
import UpdatesTab from './kinds/app/updates/tab';
import HomePage from './pages/home/home';
import { isMissingScript, MissingPage, rethrowForRouter } from './pages/shell/missing-page';
import { Gate } from './pages/sign-in/gate';
import { paths } from './paths';
import { t } from './texts/texts';
import { Button } from './ui/button';
import { Empty } from './ui/states';

const root = createRootRoute({ component: Gate });

type Load = () => Promise<{ default: RouteComponent }>;
const lazy = (load: Load) => lazyRouteComponent(() => load().catch(rethrowForRouter));

const page = (path: string, load: Load) => createRoute({ getParentRoute: () => root, path, component: lazy(load) });

const app = createRoute({
  getParentRoute: () => root,
  path: '/apps/$namespace/$name',
  component: AppPage,
});
const tab = (path: string, component: RouteComponent) => createRoute({ getParentRoute: () => app, path, component });

const appPages = app.addChildren([
  tab('/', OverviewTab),
  tab('status', StatusTab),
  tab('logs', LogsTab),
  tab(
    'usage',
    lazy(() => import('./kinds/app/usage-tab')),
  ),
  tab('updates', UpdatesTab),
  tab(
    'schedules',
    lazy(() => import('./kinds/app/schedules/tab')),
  ),
  tab('changes', ChangesTab),
  tab(
    'configuration',
    lazy(() => import('./kinds/app/configuration-tab')),
  ),
  tab(
    'files',
    lazy(() => import('./pages/files/app-files')),
  ),
  tab(
    'terminal',
    lazy(() => import('./kinds/app/terminal/tab')),
  ),
]);

const pages = [
  appPages,
  createRoute({ getParentRoute: () => root, path: paths.home, component: HomePage }),
  page(paths.store, () => import('./pages/store/store')),
  page(`${paths.store}/$name`, () => import('./pages/store/package-page')),
  page(paths.updates, () => import('./pages/updates/updates')),
  page(paths.files, () => import('./pages/files/files')),
  page(`${paths.files}/$share`, () => import('./pages/files/browse')),
  page(paths.links, () => import('./pages/files/links-page')),
  page(paths.phoneBackup, () => import('./pages/phone-backup/phone-backup')),
  page(paths.shares, () => import('./pages/shares/shares')),
  page(`${paths.shares}/$namespace/$name`, () => import('./pages/shares/folder-page')),
  page(paths.backups, () => import('./pages/backups/backups')),
  page(`${paths.backups}/$name/key`, () => import('./pages/backups/key-page')),
  page(`${paths.backups}/$name/restore`, () => import('./pages/backups/timeline')),
  page(paths.restoreChecklist, () => import('./pages/backups/checklist')),
  page(paths.disks, () => import('./pages/disks/disks')),
  page(`${paths.disks}/$name/key`, () => import('./pages/disks/key-page')),
  page(paths.addresses, () => import('./pages/addresses/addresses')),
  page(paths.remote, () => import('./pages/remote/remote')),
  page(paths.phone, () => import('./pages/phone/phone')),
  page(paths.users, () => import('./pages/users/users')),
  page(`${paths.users}/$name`, () => import('./pages/users/user')),
  page(paths.activity, () => import('./pages/activity/activity')),
  page(paths.drift, () => import('./pages/drift/drift')),
  page(paths.open, () => import('./pages/open/open')),
  page(paths.health, () => import('./pages/health/health')),
  page(paths.usage, () => import('./pages/usage/usage')),
  page(paths.notifications, () => import('./pages/notifications/notifications')),
  page(paths.account, () => import('./pages/account/account')),
  page(paths.settings, () => import('./pages/settings/settings')),
  page(paths.git, () => import('./pages/git/git')),
  page(paths.machines, () => import('./pages/machines/machines')),
  page(paths.advanced, () => import('./pages/advanced/advanced')),
  page(paths.machine, () => import('./pages/advanced/machine/machine')),
  page(paths.tokens, () => import('./pages/advanced/tokens')),
  page(paths.ownBackup, () => import('./pages/advanced/backups')),
  page(paths.support, () => import('./pages/advanced/support')),
  page(paths.kind('$plural'), () => import('./pages/advanced/kind-page')),
  page(`${paths.kind('$plural')}/$namespace/$name`, () => import('./pages/advanced/object-page')),
];

function NotFound() {
  return (
    <Empty
      title={t.shell.notFound}
      action={
        <a className="btn" href={paths.home}>
          {t.shell.goHome}
        </a>
      }
    >
      {t.shell.notFoundHint}
    </Empty>
  );
}

/** Only the page stops; the rail, the tray and the search go on. */
function Broken({ error }: { error: unknown }) {
  if (isMissingScript(error)) return <MissingPage />;
  console.error(error);
  return (
    <Empty title={t.shell.pageFailed} action={<Button onClick={() => location.reload()}>{t.shell.reload}</Button>}>
      {t.shell.pageFailedHint}
    </Empty>
  );
}

export const router = createRouter({
  routeTree: root.addChildren(pages),
  defaultNotFoundComponent: NotFound,
  defaultErrorComponent: Broken,
  defaultPreload: 'intent',
  scrollRestoration: true,
});
