import { Fragment } from 'react';
import { openedBundle } from '../../api/bundle';
import { isAwake, isOutage, useOverview } from '../../api/overview';
import { IssueList } from '../../components/issue-list';
import { sentenceOf } from '../../components/issue-words';
import { useTitle } from '../../components/use-title';
import { canOpen } from '../../kinds/app/status';
import { updateProgress } from '../../kinds/app/updates/status';
import { useHome } from '../../kinds/app/use-home';
import { useNow } from '../../lib/clock';
import { canVisit, paths } from '../../paths';
import { t } from '../../texts/texts';
import { Forbidden, Loading } from '../../ui/states';
import { AccountOffer } from '../account/account-offer';
import { DiskSpace } from '../health/disk-space';
import { Glance } from '../usage/glance';
import { BackupLine } from './backup-line';
import { SetupReminders } from './setup-reminders';
import { AddTile, AppTile, SharedTile } from './tile';
import { UpdateNews } from './update-news';
import './home.css';

export default function HomePage() {
  const home = useHome();
  const overview = useOverview();
  const now = useNow(60_000);
  useTitle(t.home.title);
  if (home.denial) return <Forbidden />;
  if (!home.isComplete || !overview) return <Loading lines={6} />;
  const { sharedApps = [] } = overview;
  const issues = overview.issues.filter(isAwake);
  // Apps keep their last status while Docker or the proxy is down.
  const isMachineDown = overview.issues.some(isOutage);
  const open = home.apps.filter(canOpen).length + sharedApps.filter(({ isServing }) => isServing).length;
  const total = home.apps.length + sharedApps.length;
  const updating = home.apps.filter(updateProgress).length;
  const isOnlyUpdating = overview.sentence.code === 'Working' && overview.sentence.count === updating;
  const sentence = isOnlyUpdating ? [t.update.page.running(updating)] : sentenceOf(overview);
  return (
    <>
      <h1>
        {sentence.map((part) => (
          <Fragment key={part}>
            <span>{part}</span>{' '}
          </Fragment>
        ))}
      </h1>
      <p className="report soft">{total === 0 ? t.home.firstReport : !isMachineDown && t.home.report(open, total)}</p>
      {issues.length > 0 && <h2 className="sr">{t.home.issues}</h2>}
      {issues.length > 0 && <IssueList issues={issues} />}
      {issues.some(({ reason }) => reason === 'DiskFull') && <DiskSpace rows={5} />}
      {canVisit(paths.backups) && <BackupLine now={now} />}
      <SetupReminders apps={home.apps} />
      <UpdateNews apps={home.apps} now={now} />
      <h2 className="sr">{t.home.apps}</h2>
      <ul className="wall">
        {home.apps.map((app) => (
          <AppTile key={app.metadata.uid} app={app} now={now} />
        ))}
        {sharedApps.map((app) => (
          <SharedTile key={app.url} app={app} />
        ))}
        {!openedBundle() && <AddTile />}
      </ul>
      {canVisit(paths.usage) && !openedBundle() && <Glance />}
      <AccountOffer />
    </>
  );
}
