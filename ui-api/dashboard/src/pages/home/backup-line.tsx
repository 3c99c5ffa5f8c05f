import type { ReactNode } from 'react';
import { useBackups, useRestores, useTargets } from '../../api/backup-targets';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Mark, type MarkName } from '../../ui/mark';
import { ProgressBar } from '../../ui/progress';
import { freshest, isFinished, isWholeHome, runProgress, targetMark, targetSentence } from '../backups/status';
import { useItems } from '../backups/use-items';

const texts = t.backups;

/** For admins: the last backup, or that there is none. While the home is being restored, how far that is. */
export function BackupLine({ now }: { now: Date }) {
  const { items: targets, isComplete, denial } = useTargets();
  const restore = useRestores().items.find((restore) => isWholeHome(restore) && !isFinished(restore));
  const isBackingUp = useBackups().items.some((backup) => !isFinished(backup));
  const { nameOf } = useItems();
  if (denial) return null;
  // Keeps its height, so that the tiles do not move when it arrives.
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
  const best = freshest(targets);
  if (best) return <Line mark={targetMark(best)}>{targetSentence(best, nameOf, now)}</Line>;
  return (
    <Line mark={isBackingUp ? 'busy' : 'flaw'} offersSetUp={targets.length === 0}>
      <b>{texts.nothing}</b> <span className="soft">{isBackingUp ? texts.firstRunning : texts.nothingHint}</span>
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
