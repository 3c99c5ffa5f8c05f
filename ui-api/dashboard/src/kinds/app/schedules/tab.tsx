/** An app's scheduled commands and restarts, each with its last result and log. */
import { useQuery } from '@tanstack/react-query';
import type { App } from '../../../api/resources';
import { loadScheduleLog, runSchedule, type Schedule, type ScheduleStatus } from '../../../api/schedules';
import { SheetButton } from '../../../components/sheet-button';
import { useAction } from '../../../components/use-action';
import { useNow } from '../../../lib/clock';
import { dayAndTime } from '../../../lib/format';
import { withoutColours } from '../../../lib/log-lines';
import { t } from '../../../texts/texts';
import { Button } from '../../../ui/button';
import { Mark } from '../../../ui/mark';
import { Empty, Failure } from '../../../ui/states';
import { Time } from '../../../ui/time';
import { useExistingApp } from '../use-app';
import { toLine } from './command-line';
import { ScheduleSheet } from './sheet';
import './schedules.css';

const texts = t.schedules;

export default function SchedulesTab() {
  const { app } = useExistingApp();
  const schedules = app.spec.schedules ?? [];
  const add = <SheetButton sheet={(onClose) => <ScheduleSheet app={app} onClose={onClose} />}>{texts.add}</SheetButton>;
  if (schedules.length === 0) {
    return (
      <Empty title={texts.none} action={add}>
        {texts.lead}
      </Empty>
    );
  }
  return (
    <div className="schedules">
      {schedules.map((schedule) => (
        <ScheduleCard key={schedule.name} app={app} schedule={schedule} />
      ))}
      <div>{add}</div>
    </div>
  );
}

function ScheduleCard({ app, schedule }: { app: App; schedule: Schedule }) {
  const { name } = schedule;
  const status = app.status?.schedules?.find((it) => it.name === name);
  const run = useAction(() => runSchedule(app.metadata, name));
  const isStopped = app.spec.state === 'Stopped';
  const unavailable =
    run.unavailable || (isStopped && texts.appStopped) || (Boolean(status?.container) && texts.running);
  const last = status?.lastRun;
  return (
    <section className="schedule" aria-label={name}>
      <h2>{name}</h2>
      <p>
        <code>{schedule.schedule}</code>
        {' · '}
        {schedule.action === 'Restart' ? texts.actions.Restart : <code>{toLine(schedule.command)}</code>}
      </p>
      <p role="status">
        {last && (
          <>
            <Mark name={last.failure ? 'fault' : 'ready'}>{last.failure ? texts.failed : texts.succeeded}</Mark>{' '}
            <Time at={last.finishedAt} />
            {last.failure && `: ${last.failure}`}
            <br />
          </>
        )}
        <span className="soft">{isStopped ? texts.appStopped : <NextRun status={status} />}</span>
      </p>
      {last && schedule.action !== 'Restart' && <LastLog app={app} name={name} finishedAt={last.finishedAt} />}
      {run.error && <Failure title={texts.runNow} error={run.error} />}
      <div className="acts">
        <Button unavailable={unavailable} onClick={() => run.run()}>
          {texts.runNow}
        </Button>
        <SheetButton sheet={(onClose) => <ScheduleSheet app={app} stored={schedule} onClose={onClose} />}>
          {t.shell.change}
        </SheetButton>
      </div>
    </section>
  );
}

function NextRun({ status }: { status?: ScheduleStatus }) {
  const now = useNow();
  if (status?.container) return texts.running;
  if (!status?.nextRunAt) return null;
  const date = new Date(status.nextRunAt);
  return date <= now ? texts.due : texts.next(dayAndTime(date));
}

function LastLog({ app: { metadata }, name, finishedAt }: { app: App; name: string; finishedAt: string }) {
  const { data, error, refetch } = useQuery({
    queryKey: ['schedule-log', metadata.uid, name, finishedAt],
    queryFn: () => loadScheduleLog(metadata, name),
  });
  if (error) return <Failure title={t.shell.loadFailed(texts.log)} error={error} onRetry={() => void refetch()} />;
  if (!data) return null;
  return (
    <details>
      <summary>{texts.log}</summary>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls */}
      <pre className="words" tabIndex={0}>
        {withoutColours(data)}
      </pre>
    </details>
  );
}
