import type { ReactNode } from 'react';
import { useBackups, useRestores, useTargets } from '../../api/backup-targets';
import { isAwake, useOverview } from '../../api/overview';
import { type Rating, useSafety } from '../../api/safety';
import { describeSafety } from '../../components/safety-words';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Mark, type MarkName } from '../../ui/mark';
import { ProgressBar } from '../../ui/progress';
import { isFinished, isWholeHome, runProgress, testSentence } from '../backups/status';
import { useItems } from '../backups/use-items';

const texts = t.backups;

/** The checks whose issue says the same as this line. */
const CHECKS: Partial<Record<Rating, string>> = {
  OutsideVolumes: 'outside-volumes',
  SameHardware: 'backup-drive',
  UnknownHardware: 'backup-hardware',
  Undecided: 'backup-undecided',
  Disconnected: 'backup-disconnected',
  Missing: 'backup-missing',
  Overdue: 'backup-overdue',
};

/** For admins: whether everything would come back. While the home is being restored, how far that is. */
export function BackupLine({ now }: { now: Date }) {
  const { items: targets, isComplete, denial } = useTargets();
  const restore = useRestores().items.find((restore) => isWholeHome(restore) && !isFinished(restore));
  const isBackingUp = useBackups().items.some((backup) => !isFinished(backup));
  const { nameOf } = useItems();
  const { safety, isLoading } = useSafety();
  const issues = useOverview()?.issues.filter(isAwake) ?? [];
  if (denial) return null;
  // Keeps its height, so that the rows below do not move when it arrives.
  if (!isComplete) return <div className="backup-line" />;
  if (restore) {
    const title = texts.run.restoring(texts.run.wholeHome);
    const { text, done } = runProgress(restore, nameOf);
    return (
      <Line mark="busy">
        <b>{title}</b> <span className="soft">{text}</span>
        <ProgressBar done={done} label={title} />
      </Line>
    );
  }
  if (targets.length === 0) {
    return (
      <Line mark="flaw" offersSetUp>
        <b>{texts.nothing}</b> <span className="soft">{texts.nothingHint}</span>
      </Line>
    );
  }
  if (isLoading) return <div className="backup-line" />;
  const { mark, sentence, notes } = describeSafety(safety, nameOf, now);
  const check = safety && CHECKS[safety.rating];
  if (check && issues.some(({ params }) => params.check === check)) {
    // The first note lists the items that the issue lists too.
    const otherNotes = notes.slice(1);
    return otherNotes.length > 0 ? <Line mark={mark}>{otherNotes.join(' ')}</Line> : null;
  }
  if (safety?.rating === 'Pending' && isBackingUp) return <Line mark="busy">{texts.firstRunning}</Line>;
  // A test that has failed is an issue of its own.
  const tested = targets.find(({ status }) => status?.lastRestoreTest && status.lastRestoreTest.result !== 'Failed');
  const test = mark === 'ready' && tested && testSentence(tested, nameOf, now);
  return (
    <Line mark={mark}>
      {mark === 'ready' || mark === 'wait' ? sentence : <b>{sentence}</b>}{' '}
      <span className="soft">{[...notes, test].filter(Boolean).join(' ')}</span>
    </Line>
  );
}

function Line({ mark, offersSetUp, children }: { mark: MarkName; offersSetUp?: boolean; children: ReactNode }) {
  return (
    <section className="backup-line" aria-label={texts.title}>
      <Mark name={mark} />
      <div>{children}</div>
      <a className={offersSetUp ? 'btn' : 'btn plain'} href={offersSetUp ? paths.newBackupTarget : paths.backups}>
        {offersSetUp ? texts.setUp : texts.open}
      </a>
    </section>
  );
}
