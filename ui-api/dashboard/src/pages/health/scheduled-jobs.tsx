import { useQuery } from '@tanstack/react-query';
import { openedBundle } from '../../api/bundle';
import { listJobs, type ScheduledJob } from '../../api/jobs';
import { useNow } from '../../lib/clock';
import { dayAndTime, exact } from '../../lib/format';
import { t } from '../../texts/texts';
import { Mark, type MarkName } from '../../ui/mark';
import { Failure } from '../../ui/states';
import { Time } from '../../ui/time';
import '../../ui/table.css';

const texts = t.pages.health.jobs;
const MARKS: Record<ScheduledJob['state'], MarkName> = {
  Scheduled: 'ready',
  Running: 'busy',
  Paused: 'paused',
  Overdue: 'flaw',
  Failing: 'fault',
  Unknown: 'wait',
};

/** `checkedAt` is the time of the last system checks. The list is reloaded with them. */
export function ScheduledJobs({ checkedAt }: { checkedAt: number }) {
  const { data, error, refetch } = useQuery({
    queryKey: ['jobs', checkedAt],
    queryFn: listJobs,
    enabled: checkedAt > 0,
    placeholderData: (previous) => previous,
    refetchInterval: 60_000,
  });
  // A support bundle lacks the jobs if they could not be collected.
  if (error ? openedBundle() : !data?.length) return null;
  return (
    <section aria-label={texts.title}>
      <h2>{texts.title}</h2>
      {error && <Failure title={t.shell.loadFailed(texts.title)} error={error} onRetry={() => void refetch()} />}
      {data && (
        <table className="table">
          <thead>
            <tr>
              {Object.values(texts.columns).map((column) => (
                <th key={column}>{column}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {data.map((job) => (
              <Row key={`${job.kind} ${job.subject?.namespace} ${job.subject?.name} ${job.schedule}`} job={job} />
            ))}
          </tbody>
        </table>
      )}
    </section>
  );
}

function Row({ job }: { job: ScheduledJob }) {
  const { kind, subject, schedule, state, lastSuccessAt, missedWindows } = job;
  return (
    <tr>
      <th scope="row">
        {texts.kinds[kind]}{' '}
        {subject && <span className="soft">({[subject.name, schedule].filter(Boolean).join(', ')})</span>}
      </th>
      <td data-label={texts.columns.state}>
        <Mark name={MARKS[state]}>{texts.states[state]}</Mark>
        {!!missedWindows && <div className="small soft">{texts.missed(missedWindows)}</div>}
      </td>
      <td data-label={texts.columns.last}>{lastSuccessAt ? <Time at={lastSuccessAt} /> : '–'}</td>
      <td data-label={texts.columns.next}>
        <NextRun job={job} />
      </td>
    </tr>
  );
}

function NextRun({ job: { kind, state, nextRunAt } }: { job: ScheduledJob }) {
  const now = useNow();
  if (!nextRunAt) return kind === 'ConfigurationCopy' ? texts.afterChanges : '–';
  const date = new Date(nextRunAt);
  if (date <= now) return state === 'Running' ? '–' : texts.due;
  return (
    <time dateTime={nextRunAt} title={exact(date)}>
      {dayAndTime(date)}
    </time>
  );
}
