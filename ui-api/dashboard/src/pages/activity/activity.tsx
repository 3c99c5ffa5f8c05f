import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useEffect, useState } from 'react';
import { loadHomeHistory } from '../../api/history';
import { useObjects } from '../../api/live';
import { loadProblems } from '../../api/problems';
import { type App, DISPLAY_NAME, type Event, type Resource } from '../../api/resources';
import { useUserNames } from '../../api/users';
import { FieldDifference } from '../../components/field-difference';
import { useTitle } from '../../components/use-title';
import { fieldName } from '../../lib/field-name';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Choice } from '../../ui/field';
import { Empty, Failure, Loading } from '../../ui/states';
import { Time } from '../../ui/time';
import {
  type Entry,
  entriesOfEvent,
  entriesOfProblem,
  entryOfChange,
  type Filter,
  isByUser,
  nameKey,
  subjectOf,
} from './entries';
import './activity.css';

const texts = t.pages.activity;
const PAGE = 100;
/** The history has no watch. Changes of apps show at once, all others after this time. */
const REFRESH = 10_000;
const FILTERS = (['everything', 'users', 'problems'] as const).map((value) => ({ value, label: texts[value] }));

export default function ActivityPage() {
  const { items: apps, isComplete } = useObjects<App>('apps');
  const events = useObjects<Event & Resource>('events').items;
  const { data, error, isPending, hasNextPage, fetchNextPage, refetch } = useHistory(apps);
  const problems = useQuery({ queryKey: ['problems'], queryFn: loadProblems, refetchInterval: REFRESH });
  const names = useNames();
  const [filter, setFilter] = useState<Filter>('everything');
  const [limit, setLimit] = useState(PAGE);
  useTitle(texts.title);
  if (!isComplete || isPending || problems.isPending) return <Loading lines={8} />;
  const history = data?.pages.flatMap(({ items }) => items) ?? [];
  // The entry of a revoked link doesn't have its path, but the earlier entries do.
  for (const change of history.toReversed()) {
    const subject = subjectOf(change, apps, names);
    if (subject) names.set(nameKey(change.object), subject);
  }
  const changes = history.filter(isByUser).map((change) => entryOfChange(change, apps, names));
  const hasOlderChanges = hasNextPage && filter !== 'problems';
  // Older events wait for the changes of their time, so that the list has no gaps.
  const oldest = hasOlderChanges ? Date.parse(changes.at(-1)?.at ?? '') || 0 : 0;
  const ofProblems = problems.data?.flatMap((problem) => entriesOfProblem(problem, apps, names)) ?? [];
  const entries = [...changes, ...ofProblems, ...events.flatMap((event) => entriesOfEvent(event, apps))]
    .filter((entry) => (filter === 'everything' || entry.filter === filter) && Date.parse(entry.at) >= oldest)
    .sort((a, b) => Date.parse(b.at) - Date.parse(a.at));
  const showOlder = () => {
    setLimit(limit + PAGE);
    if (hasOlderChanges && entries.length < limit + PAGE) void fetchNextPage();
  };
  return (
    <>
      <h1>{texts.sentence}</h1>
      <p className="soft lead">{texts.lead}</p>
      <Choice label={texts.show} options={FILTERS} value={filter} onChange={setFilter} />
      <ul className="activity">
        {entries.slice(0, limit).map((entry) => (
          <Row key={entry.key} entry={entry} />
        ))}
      </ul>
      {problems.error && (
        <Failure
          title={t.shell.loadFailed(t.happened.problems)}
          error={problems.error}
          onRetry={() => void problems.refetch()}
        />
      )}
      {entries.length === 0 && !error && !problems.error && <Empty title={texts.nothing}>{texts.emptyHint}</Empty>}
      {error && (
        <Failure title={t.shell.loadFailed(t.details.changes.what)} error={error} onRetry={() => void refetch()} />
      )}
      {(hasOlderChanges || entries.length > limit) && <Button onClick={showOlder}>{texts.older}</Button>}
    </>
  );
}

function useNames() {
  const names = useUserNames();
  const lists = [useObjects('backuptargets'), useObjects('folders'), useObjects('notificationchannels')];
  for (const { kind, metadata } of lists.flatMap(({ items }) => items))
    names.set(nameKey({ kind, ...metadata }), metadata.annotations?.[DISPLAY_NAME] ?? '');
  return names;
}

function useHistory(apps: App[]) {
  const history = useInfiniteQuery({
    queryKey: ['home-history'],
    queryFn: ({ pageParam }) => loadHomeHistory(pageParam),
    initialPageParam: '',
    getNextPageParam: (page) => page.continue,
    refetchInterval: REFRESH,
  });
  const generations = apps.map(({ metadata }) => metadata.generation).join();
  // biome-ignore lint/correctness/useExhaustiveDependencies: a changed app is what triggers it
  useEffect(() => void history.refetch(), [generations]);
  return history;
}

function Row({ entry: { at, sentence, href, note, isBad, differences = [] } }: { entry: Entry }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <li>
      <Time at={at} />
      <div>
        <span className={isBad ? 'odd' : ''}>{href ? <a href={href}>{sentence}</a> : sentence}</span>
        {note && <p className="small soft">{note}</p>}
        {differences.length > 0 && (
          <Button look="link" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            {isOpen ? t.details.changes.hide : t.details.changes.show}
          </Button>
        )}
        {isOpen &&
          differences.map((difference) => (
            <div className="difference" key={difference.field}>
              <p className="small soft">{fieldName(difference.field)}</p>
              <FieldDifference difference={difference} />
            </div>
          ))}
      </div>
    </li>
  );
}
