/** The updates of an app in words. Pure. */
import type { App } from '../../../api/resources';
import type { Update } from '../../../api/updates';
import { bytes, dayAndTime, duration } from '../../../lib/format';
import { shortImage } from '../../../lib/images';
import { t } from '../../../texts/texts';
import type { MarkName } from '../../../ui/mark';

const texts = t.update;
type Step = keyof typeof texts.phases;

export const DEFAULT_WINDOW = { start: '03:00', end: '05:00' };
export const DEFAULT_MINIMUM_AGE_DAYS = 3;
const DAY = 86_400_000;
/** How much is done when a phase begins. Phases are not numbered, because most updates skip some. */
const DONE: Record<Step, number> = {
  Pulling: 0.05,
  Trying: 0.25,
  Checking: 0.3,
  Stopping: 0.4,
  Snapshotting: 0.5,
  Migrating: 0.7,
  Restoring: 0.7,
  Starting: 0.8,
};
/** The part of the bar that the bytes of one phase fill. */
const PHASE_SHARE = 0.2;

const isStep = (phase: Update['phase']): phase is Step => phase in DONE;
const joined = (...sentences: unknown[]) => sentences.filter(Boolean).join(' ');

export const isAutomatic = ({ spec }: App) => spec.updates?.policy === 'Auto';
export const windowOf = ({ spec }: App) => spec.updates?.window ?? DEFAULT_WINDOW;

/** Nothing unless Hearth is working on an update or a rollback. */
export function updateProgress({ metadata, spec, status }: App) {
  const { update, progress } = status ?? {};
  if (!update || !isStep(update.phase) || metadata.deletionTimestamp) return undefined;
  if (update.phase === 'Starting' && spec.state === 'Stopped') return undefined;
  const [done, of] = progress?.unit === 'Bytes' ? [progress.done ?? 0, progress.of ?? 0] : [0, 0];
  const isRecovery = update.phase === 'Restoring' && update.trigger !== 'Rollback';
  const isBackwards = isRecovery || update.trigger === 'Rollback';
  const deadline = update.deadline && texts.deadline(dayAndTime(new Date(update.deadline)));
  return {
    title: isBackwards ? texts.puttingBack : texts.updating,
    sentence: isBackwards ? texts.isPutBack : texts.isUpdated,
    short: update.trial?.awaitsDecisionSince ? texts.trial.finished : texts.phases[update.phase],
    detail: of > 0 ? t.app.amount(bytes(done), bytes(of)) : undefined,
    canCancel: !isBackwards,
    hint: isRecovery ? texts.recovering : joined(deadline, texts.continues),
    done: DONE[update.phase] + (of > 0 ? (PHASE_SHARE * done) / of : 0),
  };
}

export function hasOffer(app: App): boolean {
  return Boolean(app.status?.available) && !updateProgress(app) && !app.metadata.deletionTimestamp;
}

export function describeOffer(app: App): { title: string; detail: string } {
  const { version, images = [], newPermissions = [], message } = app.status?.available ?? {};
  const { installAt, awaitsMinimumAge } = app.status?.available ?? {};
  const obstacle = newPermissions.length > 0 ? texts.offer.asksMore : message;
  const builds = [...new Set(images.map(({ reference }) => shortImage(reference)))].join(', ');
  const automatic =
    awaitsMinimumAge && installAt
      ? texts.offer.afterMinimumAge(dayAndTime(new Date(installAt)))
      : texts.offer.automatic(windowOf(app).start);
  return {
    title: version ? texts.offer.version(version) : texts.offer.build,
    detail: obstacle ?? (isAutomatic(app) ? automatic : builds),
  };
}

/** A rollback to the running version only declines the one that is held back. */
const isSkip = ({ trigger, fromRevision, toRevision, snapshot }: Update) =>
  trigger === 'Rollback' && fromRevision === toRevision && !snapshot;

export function canUndo(update: Update, now: Date): boolean {
  const { phase, undoUntil, snapshot } = update;
  // An app without data has no copy that could expire.
  return phase === 'Succeeded' && !isSkip(update) && (undoUntil ? new Date(undoUntil) > now : !snapshot);
}

export function endedWithin({ status }: App, days: number, now: Date): boolean {
  return now.getTime() - Date.parse(status?.update?.finishedAt ?? '') < days * DAY;
}

export function describeOutcome(update: Update, now: Date): { mark: MarkName; title: string; detail: string } {
  const { outcome } = texts;
  const { phase, trigger, downtimeSeconds, undoUntil, failures = 0 } = update;
  const version = (update.toVersion !== update.fromVersion && update.toVersion) || undefined;
  const away = downtimeSeconds && outcome.away(duration(downtimeSeconds * 1000));
  const undo = undoUntil && canUndo(update, now) && outcome.undoUntil(dayAndTime(new Date(undoUntil)));
  if (isStep(phase)) return { mark: 'wait', title: outcome.awaitsStart, detail: '' };
  if (phase === 'Succeeded') {
    if (isSkip(update)) return { mark: 'ready', title: outcome.skipped, detail: outcome.untouched };
    return trigger === 'Rollback'
      ? { mark: 'ready', title: outcome.putBack(version), detail: joined(update.held && outcome.held, undo) }
      : {
          mark: 'ready',
          title: outcome.updated(version),
          detail: joined(trigger === 'Auto' && outcome.automatic, away, undo),
        };
  }
  if (trigger === 'Rollback') return { mark: 'flaw', title: outcome.notPutBack, detail: outcome.untouched };
  const mark = update.held ? 'flaw' : 'stopped';
  if (phase === 'Aborted') return { mark, title: outcome.aborted(version), detail: outcome.untouched };
  const detail = joined(outcome.restored, away, failures > 1 && outcome.failures(failures));
  return { mark, title: outcome.rolledBack(version), detail };
}
