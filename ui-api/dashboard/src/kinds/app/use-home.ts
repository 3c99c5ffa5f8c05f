/** The apps of the home and what is wrong with them, live. */
import { type Objects, useObjects } from '../../api/live';
import { type Issue, type Link, type Subject, useOverview } from '../../api/overview';
import { type App, isRestoreTest, refKey, refOf } from '../../api/resources';
import { isAboutSafety } from '../../components/issue-words';
import { memoizeLast } from '../../lib/memoize-last';

export interface Home {
  /** Oldest first, so that apps keep their place. */
  apps: App[];
  isComplete: boolean;
  denial?: string;
}

const byAge = (a: App, b: App) =>
  (a.metadata.creationTimestamp ?? '').localeCompare(b.metadata.creationTimestamp ?? '') ||
  a.metadata.name.localeCompare(b.metadata.name);

const buildHome = memoizeLast(
  ({ items, ...state }: Objects<App>): Home => ({
    apps: items.filter((app) => !isRestoreTest(app)).sort(byAge),
    ...state,
  }),
);

export function useHome(): Home {
  return buildHome(useObjects<App>('apps'));
}

/** The issues of an app, the worst first, and the chain to what it waits for. */
export function useTrouble(app: App): { issues: Issue[]; chain: Link[] } {
  const { issues: all = [], work = [] } = useOverview() ?? {};
  const isApp = ({ object }: Subject) => refKey(object) === refKey(refOf(app));
  const isOfCheck = ({ reason }: Issue) => reason === 'CheckFailed';
  // A flaw of the whole machine or of the backups is on Home. It must not take the place of the app's own state.
  const issues = all.filter(
    (issue) =>
      issue.affected.some(isApp) &&
      !isAboutSafety(issue) &&
      (!issue.isMachineWide || (issue.severity !== 'Degraded' && !isOfCheck(issue))),
  );
  return { issues, chain: (issues[0]?.affected ?? work).find(isApp)?.chain ?? [] };
}
