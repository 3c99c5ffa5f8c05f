/** Puts the state that the server reports for an app into words. Pure; every screen uses the same. */

import type { SharedApp } from '../../api/overview';
import { type App, type CommonStatus, type Container, DISPLAY_NAME } from '../../api/resources';
import { bytes, clock, dayAndTime } from '../../lib/format';
import { displayName, findKnownApp } from '../../lib/known-apps';
import { findParam } from '../../texts/server';
import { t } from '../../texts/texts';
import { updateProgress } from './updates/status';

export type Mark = keyof typeof t.app.marks;

export interface AppState {
  mark: Mark;
  /** For a tile: stands alone. */
  short: string;
  /** Follows the name of the app. */
  sentence: string;
  /** A second line for a tile, such as the downloaded amount. */
  detail?: string;
  canOpen: boolean;
  /** Between 0 and 1, while Hearth works on it. */
  done?: number;
}

const PAUSED_UNTIL = 'hearth.dev/paused-until';

export function appName(app: Pick<App, 'metadata'>): string {
  const { name, annotations } = app.metadata;
  return annotations?.[DISPLAY_NAME]?.trim() || displayName(name);
}

export function sharedAppName(app: SharedApp): string {
  return app.displayName?.trim() || displayName(app.name);
}

export function appPurpose(app: App): string | undefined {
  const known = findKnownApp(app.metadata.name, app.spec.compose ?? '');
  return known && t.purposes[known.id];
}

/** What the app or package of this name is for. */
export function namedPurpose(name: string): string | undefined {
  return t.purposes[findKnownApp(name)?.id ?? ''];
}

/** Since when its machine has not answered. The rest of its status is from before. */
export function unknownSince({ status }: Pick<App, 'status'>): Date | undefined {
  const since = new Date(findParam(status?.messageCoded, 'AppUnknownSince', 'since') ?? '');
  return Number.isNaN(since.getTime()) ? undefined : since;
}

export const isAvailable = ({ status }: App) => status?.availability?.state === 'Available';

export const canOpen = (app: App) => isAvailable(app) && Boolean(app.status?.url);

export function pausedUntil(app: Pick<App, 'metadata'>, now: Date): Date | undefined {
  const until = new Date(app.metadata.annotations?.[PAUSED_UNTIL] ?? '');
  return until > now ? until : undefined;
}

/** The reason that users care about: an out-of-memory kill explains a crash. */
export function reasonOf(status: App['status'] | Container['status']): string {
  return status?.conditions?.some(({ type }) => type === 'OutOfMemory') ? 'OutOfMemory' : (status?.reason ?? '');
}

export function appState(app: App, now: Date): AppState {
  const { status, metadata } = app;
  const { states } = t.app;
  const isOpen = canOpen(app);
  const reason = status?.availability?.reason;
  const state = (mark: Mark, words: { sentence: string; short: string }) => ({ mark, ...words, canOpen: isOpen });
  const pause = pausedUntil(app, now);
  const since = unknownSince(app);

  if (metadata.deletionTimestamp) return state('removing', states.removing);
  if (since) {
    const time = since.toDateString() === now.toDateString() ? clock(since) : dayAndTime(since);
    return state('wait', { sentence: t.machines.appUnknownSince(time), short: t.machines.unknownSince(time) });
  }
  if (pause && (!reason || reason === 'Stopped')) return state('paused', t.app.pausedUntil(clock(pause)));
  const operations: Record<string, Parameters<typeof state>[1]> = {
    Restarting: states.restarting,
    BackingUp: states.backingUp,
    Restoring: states.restoring,
    Moving: t.machines.move.state,
    Importing: states.importing,
    Exporting: states.exporting,
  };
  const operation = operations[reason ?? ''];
  if (operation) return state('busy', operation);
  const update = updateProgress(app);
  if (update && (status?.summary === 'Ready' || status?.summary === 'Progressing')) return state('busy', update);
  switch (status?.summary) {
    case 'Ready':
      if (reason === 'Stopped') return state('stopped', states.stopped);
      return reason ? state('fault', states.unavailable) : state('ready', states.ready);
    case 'Progressing':
      return { ...state('busy', states.changing), ...progressState(status.progress) };
    case 'Waiting':
      return state('wait', trouble(app));
    case 'Paused':
      return reason && reason !== 'Stopped' ? state('fault', states.unavailable) : state('need', trouble(app));
    case 'NeedsYou':
      return state('need', trouble(app));
    case 'Degraded':
      return state(isAvailable(app) ? 'flaw' : 'fault', trouble(app));
    case 'Failed':
      return state('fault', trouble(app));
    default:
      return state('busy', states.unknown);
  }
}

function trouble({ status }: App): { sentence: string; short: string } {
  const sentence = t.reasons[reasonOf(status)]?.state ?? status?.message ?? t.app.states.unknown.sentence;
  return { sentence, short: sentence.charAt(0).toUpperCase() + sentence.slice(1) };
}

export function progressState(progress: CommonStatus['progress']): Partial<AppState> {
  if (!progress) return {};
  const { states } = t.app;
  const words =
    { Pulling: states.downloading, Starting: states.starting, Routing: states.connecting }[progress.step] ??
    states.changing;
  const [done, of] = [progress.done ?? 0, progress.of ?? 0];
  const isDownload = progress.unit === 'Bytes' && of > 0;
  return {
    sentence: words.sentence,
    short: t.app.step(progress.index, progress.total, words.short),
    detail: isDownload ? t.app.amount(bytes(done), bytes(of)) : undefined,
    done: (progress.index - 1 + (of > 0 ? done / of : 0)) / progress.total,
  };
}

export const runsWithoutWebUi = (app: App) => isAvailable(app) && !app.status?.url;

/** Whether only the user who installed the app may open it yet. */
export function awaitsSetup({ spec }: App): boolean {
  return Boolean(spec.access?.setup && !spec.access.setup.done);
}
