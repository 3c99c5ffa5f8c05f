/** The progress of a change to files, what came of it, and what can follow. */
import { useEffect, useRef } from 'react';
import { nameOf } from '../../api/files';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { FileFailure } from './problems';
import type { Tasks } from './use-tasks';

const texts = t.files;
const SHOWN_FAILURES = 3;

export function TaskOutcome({ tasks: { progress, outcome, dismiss } }: { tasks: Tasks }) {
  const box = useRef<HTMLDivElement>(null);
  // The button that started the task has disappeared with the selection, so the keyboard continues here.
  useEffect(() => {
    if (outcome && document.activeElement === document.body) box.current?.focus({ preventScroll: true });
  }, [outcome]);
  const { failures = [], changes = [] } = outcome ?? {};
  const skipped = changes.reduce((sum, change) => sum + change.skipped, 0);
  return (
    <div className="files-outcome" ref={box} tabIndex={-1}>
      {failures.slice(0, SHOWN_FAILURES).map(({ path, error }) => (
        <FileFailure key={path} title={texts.failed(nameOf(path) || texts.trash)} error={error} />
      ))}
      {failures.length > SHOWN_FAILURES && <p>{texts.moreFailed(failures.length - SHOWN_FAILURES)}</p>}
      <div className="acts">
        <p role="status">
          {progress ?? outcome?.message} {skipped > 0 && (outcome?.isMove ? texts.notMoved : texts.notCopied)(skipped)}
        </p>
        {outcome?.offers.map(({ label, run }) => (
          <Button key={label} onClick={run}>
            {label}
          </Button>
        ))}
        {outcome && (
          <Button look="plain" onClick={dismiss}>
            {t.shell.close}
          </Button>
        )}
      </div>
    </div>
  );
}
