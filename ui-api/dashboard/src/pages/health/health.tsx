import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { openedBundle } from '../../api/bundle';
import { type Check, diagnose } from '../../api/doctor';
import { isAwake, useOverview } from '../../api/overview';
import { IssueList } from '../../components/issue-list';
import { OverrideList } from '../../components/ownership/override-list';
import { useConnectionReason } from '../../components/use-action';
import { useTitle } from '../../components/use-title';
import { useNow } from '../../lib/clock';
import { capitalise } from '../../lib/field-name';
import { moment } from '../../lib/format';
import { plainMessage } from '../../lib/plain-message';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Tick } from '../../ui/field';
import { Mark } from '../../ui/mark';
import { Sentence } from '../../ui/sentence';
import { Failure, Loading } from '../../ui/states';
import { NotificationsLine } from '../notifications/notifications-line';
import { DiskSpace } from './disk-space';
import { ScheduledJobs } from './scheduled-jobs';
import { SolvedIssues } from './solved-issues';
import './health.css';

const texts = t.pages.health;
const MARKS = { Ok: 'ready', Warning: 'flaw', Failure: 'fault' } as const;

export default function HealthPage() {
  const issues = useOverview()?.issues;
  const { data, error, refetch, isFetching, dataUpdatedAt } = useQuery({
    queryKey: ['doctor', issues?.filter(({ isMachineWide }) => isMachineWide).map(({ id }) => id)],
    enabled: issues !== undefined,
    queryFn: diagnose,
    staleTime: 60_000,
  });
  const unavailable = useConnectionReason();
  const now = useNow();
  const [isExact, setExact] = useState(openedBundle() !== undefined);
  useTitle(texts.title);
  if (!issues) return <Loading lines={8} />;
  const [awake, snoozed] = [issues.filter(isAwake), issues.filter((issue) => !isAwake(issue))];
  const checks = (data ?? []).filter(({ name, isRepeated }) => !isRepeated && name !== 'override');
  const problems = checks.filter(({ status }) => status !== 'Ok');
  const fine = checks.filter(({ status }) => status === 'Ok');
  const fullDisk = issues.find(({ reason }) => reason === 'DiskFull');
  // The number is that of Home. What the checks have found besides is counted only if there is no issue.
  const quiet = snoozed.length > 0 ? texts.nothingNew : texts.fine;
  const withoutIssues = problems.length > 0 ? t.places.findings(problems.length) : quiet;
  return (
    <>
      <header className="health-head">
        <div>
          <h1>{awake.length > 0 ? texts.needed(awake.length) : withoutIssues}</h1>
          <p className="soft lead">
            {isFetching || !dataUpdatedAt
              ? texts.checking
              : texts.lead(moment(openedBundle()?.madeAt ?? new Date(dataUpdatedAt), now))}
          </p>
        </div>
        <Button onClick={() => void refetch()} unavailable={unavailable || (isFetching && texts.checking)}>
          {texts.again}
        </Button>
      </header>
      {awake.length > 0 && (
        <section>
          <h2 className="sr">{texts.issues}</h2>
          <IssueList issues={awake} showsTime />
        </section>
      )}
      {snoozed.length > 0 && (
        <section>
          <h2>{texts.snoozed}</h2>
          <IssueList issues={snoozed} showsTime />
        </section>
      )}
      <OverrideList />
      <SolvedIssues />
      {!openedBundle() && <NotificationsLine />}
      <section>
        <h2>{texts.checks}</h2>
        {error && <Failure title={t.shell.loadFailed(texts.what)} error={error} onRetry={() => void refetch()} />}
        {!data && !error && <Loading lines={8} />}
        <ul className="checks">
          {problems.map((check) => (
            <CheckRow key={check.name + check.node + check.message} check={check} isExact={isExact} />
          ))}
        </ul>
        {fine.length > 0 && (
          <details className="fine">
            <summary>{texts.allFine(fine.length)}</summary>
            <ul className="checks">
              {fine.map((check) => (
                <CheckRow key={check.name + check.node + check.message} check={check} isExact={isExact} />
              ))}
            </ul>
            <Tick label={texts.exact} checked={isExact} onChange={setExact} />
          </details>
        )}
      </section>
      <ScheduledJobs checkedAt={dataUpdatedAt} />
      <DiskSpace machine={fullDisk?.params.machine} isOnRequest={!fullDisk} />
      {!openedBundle() && <HelpLink />}
    </>
  );
}

function HelpLink() {
  return (
    <section>
      <p className="soft">
        {t.issues.help.effect} <a href={paths.support}>{t.issues.help.title}</a>
      </p>
    </section>
  );
}

function CheckRow({
  check: { name, node, status, message, next, isUnknown },
  isExact,
}: {
  check: Check;
  isExact: boolean;
}) {
  const title = texts.names[name] ?? name;
  const passed = status === 'Ok' && !isUnknown && texts.passed[name];
  const mark = isUnknown && status === 'Ok' ? 'wait' : MARKS[status];
  return (
    <li>
      <Mark name={mark} label={t.app.marks[mark]} />
      <b>{node ? t.machines.on(title, node) : title}</b>
      <span>
        <Sentence>{capitalise(isExact ? message : passed || plainMessage(message))}</Sentence>
        {next && (
          <>
            <br />
            {name === 'backups' ? <a href={paths.backups}>{t.backups.open}</a> : next}
          </>
        )}
      </span>
    </li>
  );
}
