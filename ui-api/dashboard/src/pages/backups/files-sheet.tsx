/** Browses the files of one item of a backup, and collects those to restore. */
import { useQuery } from '@tanstack/react-query';
import { useLocation } from '@tanstack/react-router';
import { File, Folder } from 'lucide-react';
import { useState } from 'react';
import { loadSavedDirectory, type SavedBackup, type SavedItem } from '../../api/backup-targets';
import type { BackupTarget } from '../../api/resources';
import { bytes } from '../../lib/format';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Sheet } from '../../ui/sheet';
import { Empty, Failure, Loading } from '../../ui/states';
import { Time } from '../../ui/time';
import { RestoreSheet } from './restore-sheet';
import { isInside, toggle } from './selection';
import { describeSource } from './source';
import { useItems } from './use-items';

const texts = t.backups.files;

interface FilesSheetProps {
  target: BackupTarget;
  backup: SavedBackup;
  saved: SavedItem;
  onClose: () => void;
}

export function FilesSheet({ target, backup, saved, onClose }: FilesSheetProps) {
  const name = useItems().nameOf(saved.item);
  const start = new URLSearchParams(useLocation().searchStr).get('path');
  const [steps, setSteps] = useState(start?.split('/') ?? []);
  const [chosen, setChosen] = useState<string[]>([]);
  const [isConfirming, setConfirming] = useState(false);
  const { data, error, refetch } = useQuery({
    queryKey: ['saved-directory', saved.snapshot, steps],
    queryFn: () => loadSavedDirectory(target, saved.snapshot, steps.join('/')),
    retry: false,
    staleTime: Number.POSITIVE_INFINITY,
  });
  if (isConfirming)
    return (
      <RestoreSheet {...{ target, backup }} item={saved.item} files={chosen} onClose={() => setConfirming(false)} />
    );
  const foot = (
    <>
      <span className="small soft">{chosen.length > 0 ? texts.chosen(chosen.length) : texts.chooseFirst}</span>
      <Button look="main" unavailable={chosen.length === 0 && texts.chooseFirst} onClick={() => setConfirming(true)}>
        {texts.restore}
      </Button>
    </>
  );
  const entries = data?.entries.toSorted(
    (a, b) =>
      Number(b.isDirectory) - Number(a.isDirectory) || a.name.localeCompare(b.name, t.language, { numeric: true }),
  );
  const subtitle = describeSource(backup);
  return (
    <Sheet isOpen isWide title={texts.title(name)} {...{ subtitle, foot, onClose }}>
      <nav className="saved-path" aria-label={texts.path}>
        {[name, ...steps].map((step, depth) => (
          <Button
            key={depth}
            look="link"
            aria-current={depth === steps.length ? 'location' : undefined}
            onClick={() => setSteps(steps.slice(0, depth))}
          >
            {step}
          </Button>
        ))}
      </nav>
      {error && <Failure title={t.shell.loadFailed(texts.what)} error={error} onRetry={() => void refetch()} />}
      {!error && !entries && <Loading />}
      {entries?.length === 0 && <Empty title={texts.empty} />}
      <ul className="saved-files">
        {entries?.map((entry) => {
          const path = [...steps, entry.name].join('/');
          const isImplied = chosen.some((directory) => isInside(path, directory));
          const Icon = entry.isDirectory ? Folder : File;
          return (
            <li key={path}>
              <label className="tick">
                <input
                  type="checkbox"
                  aria-label={texts.choose(entry.name)}
                  checked={isImplied || chosen.includes(path)}
                  disabled={isImplied}
                  onChange={() => setChosen(toggle(chosen, path))}
                />
                <Icon className="i soft" aria-hidden="true" />
                {!entry.isDirectory && entry.name}
              </label>
              {entry.isDirectory && (
                <Button look="link" onClick={() => setSteps([...steps, entry.name])}>
                  {entry.name}
                </Button>
              )}
              <span className="small soft">
                {!entry.isDirectory && `${bytes(entry.bytes)}, `}
                <Time at={entry.modifiedAt} />
              </span>
            </li>
          );
        })}
      </ul>
      {data?.isTruncated && <p className="small soft">{texts.truncated}</p>}
    </Sheet>
  );
}
