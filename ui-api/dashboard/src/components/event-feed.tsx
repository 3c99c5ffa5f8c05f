import { useObjects } from '../api/live';
import type { Event } from '../api/resources';
import { clock, exact } from '../lib/format';
import { t } from '../texts/texts';
import { Sentence } from '../ui/sentence';
import { Loading } from '../ui/states';

type StoredEvent = Event & { apiVersion: string; kind: string; spec: unknown };

const version = ({ metadata }: Event) => Number(metadata.resourceVersion);

interface EventFeedProps {
  namespace: string;
  /** The text of an event, or nothing if it does not belong here. */
  textOf: (event: Event) => string | undefined;
  limit?: number;
}

/** What happened, newest first. */
export function EventFeed({ namespace, textOf, limit = 12 }: EventFeedProps) {
  const { items, isComplete } = useObjects<StoredEvent>(`events/${namespace}`);
  if (!isComplete) return <Loading />;
  const events = items
    .map((event) => ({ ...event, text: textOf(event) }))
    .filter(({ text }) => text)
    .sort((a, b) => b.lastTimestamp.localeCompare(a.lastTimestamp) || version(b) - version(a))
    .slice(0, limit);
  if (events.length === 0) return <p className="soft">{t.details.status.noEvents}</p>;
  return (
    <div className="now">
      {events.map(({ metadata, lastTimestamp, text, type }) => {
        const date = new Date(lastTimestamp);
        return (
          <div key={metadata.uid ?? metadata.name} style={{ display: 'contents' }}>
            <time dateTime={lastTimestamp} title={exact(date)}>
              {clock(date, true)}
            </time>
            <span className={type === 'Warning' ? 'warning' : ''}>
              <Sentence>{text}</Sentence>
            </span>
          </div>
        );
      })}
    </div>
  );
}
