import { Fragment, lazy, Suspense, useState } from 'react';
import { openedBundle } from '../../api/bundle';
import { isAwake, useOverview } from '../../api/overview';
import { isMember } from '../../api/role';
import { isHosted } from '../../api/sign-in';
import { IssueList } from '../../components/issue-list';
import { sentenceOf } from '../../components/issue-words';
import { useTitle } from '../../components/use-title';
import { hasOffer, updateProgress } from '../../kinds/app/updates/status';
import { useHome } from '../../kinds/app/use-home';
import { useNow } from '../../lib/clock';
import { canVisit, paths } from '../../paths';
import { t } from '../../texts/texts';
import { Forbidden, Loading } from '../../ui/states';
import { AccountOffer } from '../account/account-offer';
import { DiskSpace } from '../health/disk-space';
import { Glance } from '../usage/glance';
import { AppRequests } from './app-requests';
import { BackupLine } from './backup-line';
import { BackupPointer, ISSUES_ID, Pointers } from './pointers';
import { SetupReminders } from './setup-reminders';
import { FilesLine, InviteLine } from './suggestions';
import { UpdateNews } from './update-news';
import { Wall } from './wall';
import './home.css';

const ChecklistLine = lazy(() => import('./checklist-line').catch(() => ({ default: () => null })));
const PlanSheet = lazy(async () => ({ default: (await import('../store/plan-sheet')).PlanSheet }));

export default function HomePage() {
  const home = useHome();
  const overview = useOverview();
  const now = useNow(60_000);
  const [wanted, setWanted] = useState<string>();
  useTitle(t.home.title);
  if (home.denial) return <Forbidden />;
  if (!home.isComplete || !overview) return <Loading lines={6} />;
  const { apps: counts, sharedApps = [], appRequests = [] } = overview;
  const issues = overview.issues.filter(isAwake);
  const total = home.apps.length + sharedApps.length;
  const updating = home.apps.filter(updateProgress).length;
  const isOnlyUpdating = overview.sentence.code === 'Working' && overview.sentence.count === updating;
  const sentence = isOnlyUpdating ? [t.update.page.running(updating)] : sentenceOf(overview);
  const fullDisk = issues.find(({ reason }) => reason === 'DiskFull');
  return (
    <>
      <h1>
        {sentence.map((part) => (
          <Fragment key={part}>
            <span>{part}</span>{' '}
          </Fragment>
        ))}
      </h1>
      <div className="report soft">
        <span>{total === 0 ? t.home.firstReport : counts && t.home.report(counts.available, counts.total)}</span>
        <Pointers
          issues={issues.length}
          requests={isMember() || openedBundle() ? 0 : appRequests.length}
          updates={home.apps.filter(hasOffer).length}
        />
        {total > 0 && canVisit(paths.backups) && <BackupPointer />}
      </div>
      {canVisit(paths.usage) && !openedBundle() && <Glance />}
      {total === 0 && !isHosted() && !openedBundle() && <FilesLine />}
      <Wall apps={home.apps} overview={overview} now={now} onInstall={setWanted} />
      <div className="below-wall">
        {issues.length > 0 && (
          <section id={ISSUES_ID} tabIndex={-1}>
            <h2 className="wall-title">{t.home.issues}</h2>
            <IssueList issues={issues} />
            {fullDisk && <DiskSpace machine={fullDisk.params.machine} rows={5} />}
          </section>
        )}
        <Suspense>
          <ChecklistLine />
        </Suspense>
        {canVisit(paths.backups) && <BackupLine now={now} />}
        {!openedBundle() && <AppRequests requests={appRequests} apps={home.apps} onInstall={setWanted} />}
        <SetupReminders apps={home.apps} />
        <UpdateNews apps={home.apps} now={now} />
        {canVisit(paths.users) && !openedBundle() && <InviteLine />}
      </div>
      <AccountOffer />
      <Suspense>{wanted && <PlanSheet wanted={{ package: wanted }} onClose={() => setWanted(undefined)} />}</Suspense>
    </>
  );
}
