/** The frame of the pages about one app: how it is, what to do next, and its tabs. */

import { Link, Outlet, useParams } from '@tanstack/react-router';
import { ArrowUpRight } from 'lucide-react';
import { useRef } from 'react';
import { openedBundle } from '../../api/bundle';
import type { App } from '../../api/resources';
import { FixButton } from '../../components/fix-button';
import { issueDetail, issueTitle } from '../../components/issue-words';
import { ManagedBy } from '../../components/ownership/managed-by';
import { useAction } from '../../components/use-action';
import { useTitle } from '../../components/use-title';
import { useNow } from '../../lib/clock';
import { duration } from '../../lib/format';
import { type AppTab, paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Mark } from '../../ui/mark';
import { Sentence } from '../../ui/sentence';
import { Empty, Forbidden, Loading } from '../../ui/states';
import { startApp } from './actions';
import { openUrl } from './address';
import { AppMenu } from './menu';
import { describeMessage } from './parts';
import { AppPicture } from './picture';
import { appName, appState } from './status';
import { UnappliedNotice } from './unapplied-notice';
import { UpdateButton } from './updates/buttons';
import { HeldVersionRow } from './updates/held-version';
import { hasOffer, updateProgress } from './updates/status';
import { useApp } from './use-app';
import { useTrouble } from './use-home';
import './app.css';
import '../../ui/tabs.css';

/** A support bundle has nothing from inside an app. */
const INSIDE: AppTab[] = ['schedules', 'files', 'terminal'];
const TABS: AppTab[] = ['overview', 'status', 'logs', 'usage', 'updates', 'changes', 'configuration', ...INSIDE];

export default function AppPage() {
  const { app, home } = useApp();
  // An app that disappears from its own page was removed, which is no mistake in the URL.
  const shown = useRef<App>(undefined);
  if (app) shown.current = app;
  const { namespace, name } = useParams({ strict: false }) as Record<string, string>;
  const removed =
    shown.current?.metadata.name === name && shown.current?.metadata.namespace === namespace && shown.current;
  useTitle(app ? appName(app) : t.home.apps);
  if (!home.isComplete) return <Loading lines={6} />;
  if (home.denial) return <Forbidden denial={home.denial} />;
  if (!app) {
    return (
      <Empty
        title={removed ? t.app.remove.done(appName(removed)) : t.details.notFound}
        action={
          <a className="btn" href={paths.home}>
            {t.shell.goHome}
          </a>
        }
      >
        {!removed && t.shell.notFoundHint}
      </Empty>
    );
  }
  return (
    <>
      <Head app={app} />
      <ManagedBy object={app}>
        <HeldVersionRow app={app} />
      </ManagedBy>
      <UnappliedNotice app={app} />
      <nav className="tabs wrapping" aria-label={t.details.about}>
        {TABS.filter((tab) => !INSIDE.includes(tab) || !openedBundle()).map((tab) => (
          <Link key={tab} to={paths.app(app.metadata, tab)} activeOptions={{ exact: true, includeSearch: false }}>
            {t.details.tabs[tab]}
          </Link>
        ))}
      </nav>
      <Outlet key={app.metadata.uid} />
    </>
  );
}

function Head({ app }: { app: App }) {
  const now = useNow();
  const { mark, sentence, canOpen } = appState(app, now);
  const [issue] = useTrouble(app).issues;
  const start = useAction(() => startApp(app));
  const fix = issue?.fixes[0];
  return (
    <header className="head">
      <span className={canOpen ? 'stone' : 'stone off'}>
        <AppPicture app={app} />
      </span>
      <div>
        <h1>
          {appName(app)} {sentence}.&nbsp;
          <Mark name={mark} />
        </h1>
        <p className="soft">
          {issue?.reason === 'MachineUnreachable' && `${issueTitle(issue)}. `}
          <Sentence>{issue ? issueDetail(issue) : subtitle(app, mark, now)}</Sentence>
        </p>
      </div>
      <div className="acts">
        {hasOffer(app) && <UpdateButton app={app} />}
        {canOpen && openUrl(app) && (
          <a className="btn main" href={openUrl(app)} target="_blank" rel="noreferrer">
            {t.details.open}
            <ArrowUpRight className="i" aria-hidden="true" />
          </a>
        )}
        {mark === 'stopped' && (
          <Button look="main" unavailable={start.unavailable} onClick={() => start.run()}>
            {t.details.start}
          </Button>
        )}
        {!canOpen && issue && fix?.request && <FixButton look="main" fix={fix} title={issueTitle(issue)} />}
        <AppMenu app={app} hasDetails={false} />
      </div>
    </header>
  );
}

function subtitle(app: App, mark: string, now: Date): string {
  const { status } = app;
  const progress = updateProgress(app);
  if (mark === 'busy' && progress) return `${progress.short}. ${progress.hint}`;
  if (mark === 'stopped') return t.details.stoppedHint;
  if (mark === 'paused') return t.details.pausedHint;
  const since = status?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime;
  if (mark === 'ready' && since) return t.details.workedFor(duration(now.getTime() - new Date(since).getTime()));
  return describeMessage(status?.message ?? '', app.metadata.name);
}
