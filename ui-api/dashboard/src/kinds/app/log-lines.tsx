import { Fragment, memo, useLayoutEffect, useRef } from 'react';
import { openedBundle } from '../../api/bundle';
import { exact } from '../../lib/format';
import type { LogLine } from '../../lib/log-lines';
import { memoizeLast } from '../../lib/memoize-last';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import type { LogPage } from './use-logs';

const { logs: texts } = t.details;
/** The download has the rest of a longer line. */
const MAX_CHARACTERS = 4000;
// The browser's first date format is slow to make, and this module loads with Home.
const timeFormat = memoizeLast(() => new Intl.DateTimeFormat(t.language, { timeStyle: 'medium' }));
const dayFormat = memoizeLast(() => new Intl.DateTimeFormat(t.language, { dateStyle: 'full' }));

interface LogLinesProps {
  page: LogPage;
  isWrapped: boolean;
  hasParts: boolean;
  onGoTo: (at?: string) => void;
}

export function LogLines({ page, isWrapped, hasParts, onGoTo }: LogLinesProps) {
  const { lines, search, at } = page;
  const { box, marker, onScroll } = useScrolling(page);
  const markerIndex = at ? lines.findLastIndex((line) => line.at < at) + 1 : -1;
  const mark = at && (
    <p className="here" ref={marker}>
      {exact(new Date(at))}
    </p>
  );
  let sameTime = 0;
  return (
    <div
      className={`log-lines ${isWrapped ? 'wrap' : ''} ${hasParts ? 'parts' : ''}`}
      role="log"
      aria-live="off"
      aria-label={texts.what}
      // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls
      tabIndex={0}
      ref={box}
      onScroll={onScroll}
    >
      {lines.length === 0 && <p>{emptyText(page)}</p>}
      {page.hasEarlier && (
        <Button look="link" onClick={() => onGoTo(lines[0]?.at)}>
          {texts.earlier}
        </Button>
      )}
      {lines.map((line, index) => {
        const previous = lines[index - 1]?.at;
        sameTime = line.at === previous ? sameTime + 1 : 0;
        return (
          <Fragment key={`${line.at} ${sameTime}`}>
            {index === markerIndex && mark}
            <Line line={line} previous={previous} search={search} hasPart={hasParts} />
          </Fragment>
        );
      })}
      {markerIndex === lines.length && mark}
      {page.hasLater && (
        <Button look="link" onClick={() => onGoTo(lines.at(-1)?.at)}>
          {texts.later}
        </Button>
      )}
    </div>
  );
}

function emptyText({ hasLog, search }: LogPage): string {
  if (!hasLog) return openedBundle() ? t.support.notContained : texts.notStarted;
  return search ? texts.noMatch : texts.empty;
}

/** Shows the chosen time, or else the end. While lines arrive, somebody who reads further up stays there. */
function useScrolling(page: LogPage) {
  const box = useRef<HTMLDivElement>(null);
  const marker = useRef<HTMLParagraphElement>(null);
  const isAtEnd = useRef(true);
  const shown = useRef(page);
  useLayoutEffect(() => {
    const isOtherView = page.at !== shown.current.at || page.search !== shown.current.search;
    shown.current = page;
    if (marker.current) box.current?.scrollTo({ top: marker.current.offsetTop - box.current.clientHeight / 2 });
    else if (isAtEnd.current || isOtherView) box.current?.scrollTo({ top: box.current.scrollHeight });
  }, [page]);
  const onScroll = ({ currentTarget: { scrollHeight, scrollTop, clientHeight } }: React.UIEvent) => {
    isAtEnd.current = scrollHeight - scrollTop - clientHeight < 40;
  };
  return { box, marker, onScroll };
}

interface LineProps {
  line: LogLine;
  /** The time of the line before. */
  previous?: string;
  search: string;
  hasPart: boolean;
}

const Line = memo(({ line: { at, part, text }, previous = '', search, hasPart }: LineProps) => {
  const date = new Date(at);
  const isNewDay = at && date.toDateString() !== new Date(previous).toDateString();
  return (
    <>
      {isNewDay && <p>{dayFormat().format(date)}</p>}
      <div>
        <time dateTime={at}>{at && timeFormat().format(date)}</time>
        {hasPart && <b title={part}>{part}</b>}
        <span>{highlight(text.length > MAX_CHARACTERS ? `${text.slice(0, MAX_CHARACTERS)}…` : text, search)}</span>
      </div>
    </>
  );
});

function highlight(text: string, search: string) {
  const start = search ? text.toLowerCase().indexOf(search.toLowerCase()) : -1;
  if (start < 0) return text;
  return (
    <>
      {text.slice(0, start)}
      <mark>{text.slice(start, start + search.length)}</mark>
      {text.slice(start + search.length)}
    </>
  );
}
