/** What can be done with the selected entries, and what came of it. It stays in view while the list scrolls. */
import { useEffect, useRef } from 'react';
import { type FileEntry, type FilePlace, MAX_ARCHIVE_NAMES, nameOf } from '../../api/files';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { archiveUrl, downloadUrl } from './links';
import { FileFailure } from './problems';
import type { OpenFolder } from './use-folders';
import type { Question, Tasks } from './use-tasks';
import { VersionsButton } from './versions-sheet';

const texts = t.files;
const SHOWN_FAILURES = 3;

interface SelectionBarProps {
  folder: OpenFolder;
  place: FilePlace;
  tasks: Tasks;
  entries: FileEntry[];
  /** The number of entries in the folder. The results of a search have none. */
  total?: number;
  selected: FileEntry[];
  select: (paths: Set<string>) => void;
}

export function SelectionBar({ folder, place, tasks, entries, total, selected, select }: SelectionBarProps) {
  const paths = selected.map(({ path }) => path);
  const count = total ?? entries.length;
  const isAll = paths.length === entries.length;
  const isWholeFolder = !place.trash && paths.length === total && total > MAX_ARCHIVE_NAMES;
  const url = isWholeFolder ? archiveUrl(folder, place.path) : downloadUrl(folder, place, selected);
  const unavailable = tasks.unavailable || (folder.right !== 'write' && texts.readOnly);
  const asking = (kind: Question['kind'], label: string, reason = unavailable) => (
    <Button look="plain" unavailable={reason} onClick={() => tasks.ask({ kind, paths })}>
      {label}
    </Button>
  );
  return (
    <div className="files-bar">
      {entries.length > 0 && (
        <div className="acts">
          <label className="tick">
            <input
              type="checkbox"
              checked={isAll}
              onChange={() => select(new Set(isAll ? [] : entries.map(({ path }) => path)))}
            />
            <span className="sr">{texts.selectAll}: </span>
            {paths.length > 0 ? texts.selected(paths.length, count) : texts.items(count)}
          </label>
          {paths.length > 0 && place.trash && (
            <>
              <Button unavailable={unavailable} onClick={() => void tasks.restore(paths)}>
                {texts.restore}
              </Button>
              {asking('erase', texts.erase)}
            </>
          )}
          {paths.length > 0 && !place.trash && url && (
            <a
              className="btn"
              href={url}
              download={paths.length === 1 ? nameOf(paths.join()) + (selected[0]?.isFolder ? '.zip' : '') : 'files.zip'}
            >
              {texts.download}
            </a>
          )}
          {paths.length > 0 && !place.trash && !url && (
            <Button unavailable={texts.tooManyToDownload}>{texts.download}</Button>
          )}
          {paths.length > 0 && !place.trash && !folder.isOfApp && (
            <>
              {paths.length === 1 && asking('rename', texts.rename)}
              {asking('move', texts.move)}
              {asking('copy', texts.copy, tasks.unavailable)}
              {paths.length === 1 && folder.right === 'write' && (
                <VersionsButton look="plain" folder={folder} path={paths.join()} />
              )}
              {folder.hasTrash ? (
                <Button look="plain" unavailable={unavailable} onClick={() => void tasks.trash(paths)}>
                  {texts.delete}
                </Button>
              ) : (
                asking('erase', texts.erase)
              )}
            </>
          )}
        </div>
      )}
      <TaskOutcome tasks={tasks} />
    </div>
  );
}

function TaskOutcome({ tasks: { progress, outcome, dismiss } }: { tasks: Tasks }) {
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
          {progress ?? outcome?.message} {skipped > 0 && texts.notCopied(skipped)}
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
