/** The state of one part of an app, in the same words as the app itself. Pure. */
import { capitalise } from '../../lib/field-name';
import { t } from '../../texts/texts';
import type { MarkName } from '../../ui/mark';

const MARKS: Record<string, MarkName> = {
  Ready: 'ready',
  Progressing: 'busy',
  Waiting: 'wait',
  NeedsYou: 'need',
  Degraded: 'flaw',
  Failed: 'fault',
  Paused: 'paused',
  Removing: 'removing',
};

/** The summary of such a part is Degraded, but it does not run. */
const EXITED = ['Restarting', 'CrashLoopBackOff', 'OutOfMemory'];

interface PartStatus {
  summary?: string | null;
  reason?: string | null;
}

export function partState({ summary, reason }: PartStatus): { mark: MarkName; text: string } {
  if (reason === 'Stopped') return { mark: 'stopped', text: t.app.marks.stopped };
  if (reason === 'Completed') return { mark: 'ready', text: t.details.status.done };
  const mark = EXITED.includes(reason ?? '') ? 'fault' : (MARKS[summary ?? ''] ?? 'busy');
  // "Waits for one of its parts" fits only the app.
  const words = reason === 'DependencyNotReady' ? undefined : t.reasons[reason ?? ''];
  return { mark, text: capitalise(words?.state ?? t.app.marks[mark]) };
}
