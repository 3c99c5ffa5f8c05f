import { type Issue, snoozeIssue } from '../api/overview';
import { serverNow } from '../lib/clock';
import { fullDate } from '../lib/format';
import { t } from '../texts/texts';
import { Button } from '../ui/button';
import { Failure } from '../ui/states';
import { list } from './issue-words';
import { useAction } from './use-action';

const texts = t.issues;
const WEEK = 7 * 24 * 3_600_000;
/** The server ends a snooze when the issue gets worse, or returns on another day. */
const NEVER = new Date('9000-01-01T00:00:00Z');

/** What an issue blocks, and the buttons that take it off Home or put it back. Only admins have its record. */
export function Snooze({ issue: { record } }: { issue: Issue }) {
  const { run, unavailable, error } = useAction((until: Date | null) => snoozeIssue(record?.name ?? '', until));
  if (!record) return null;
  const until = record.snoozedUntil && new Date(record.snoozedUntil);
  const button = (label: string, time: () => Date | null) => (
    <Button look="link" unavailable={unavailable} onClick={() => run(time())}>
      {label}
    </Button>
  );
  return (
    <>
      {record.blocks.length > 0 && <p>{texts.blocks(list(record.blocks.map((name) => texts.blocked[name])))}</p>}
      <p className="snooze">
        {until && (until >= NEVER ? texts.ignored : texts.snoozedUntil(fullDate(until)))}
        {until ? button(texts.snooze.wake, () => null) : button(texts.snooze.week, inOneWeek)}
        {!until && button(texts.snooze.forever, () => NEVER)}
      </p>
      {error && <Failure title={texts.snoozeFailed} error={error} />}
    </>
  );
}

const inOneWeek = () => new Date(serverNow().getTime() + WEEK);
