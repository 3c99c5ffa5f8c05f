import { useIntersection } from '@mantine/hooks';
import { File, FileText, Film, Folder, Image, Music } from 'lucide-react';
import { useEffect, useRef, useState } from 'react';
import { type FileEntry, type FilePlace, nameOf, parentOf } from '../../api/files';
import { bytes } from '../../lib/format';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Time } from '../../ui/time';
import { thumbnailUrl } from './links';
import type { OpenFolder } from './use-folders';

const texts = t.files;
const ICONS = { Picture: Image, Video: Film, Sound: Music, Pdf: FileText, Text: FileText };

interface EntryListProps {
  folder: OpenFolder;
  place: FilePlace;
  entries: FileEntry[];
  view: 'list' | 'grid';
  selection: ReadonlySet<string>;
  select: (paths: Set<string>) => void;
  preview: (path: string) => void;
  loadMore?: () => void;
}

export function EntryList({ folder, place, entries, view, selection, select, preview, loadMore }: EntryListProps) {
  const lastTicked = useRef<number>(undefined);
  const end = useIntersection({ rootMargin: '600px' });
  const isAtEnd = end.entry?.isIntersecting;
  // biome-ignore lint/correctness/useExhaustiveDependencies: only reaching the end loads a page
  useEffect(() => void (isAtEnd && loadMore?.()), [isAtEnd]);
  const tick = (index: number, isOn: boolean, isRange: boolean) => {
    const other = (isRange ? lastTicked.current : undefined) ?? index;
    const next = new Set(selection);
    for (const { path } of entries.slice(Math.min(index, other), Math.max(index, other) + 1))
      next[isOn ? 'add' : 'delete'](path);
    lastTicked.current = index;
    select(next);
  };
  return (
    <div>
      <ul className={`file-entries as-${view}`} aria-label={texts.title}>
        {entries.map((entry, index) => {
          const { path, isFolder } = entry;
          const label = (
            <>
              <Thumbnail url={entry.hasThumbnail && !place.trash ? thumbnailUrl(folder, entry) : ''} entry={entry} />
              <span>{nameOf(path)}</span>
            </>
          );
          return (
            <li key={path}>
              <label>
                <input
                  type="checkbox"
                  aria-label={texts.select(nameOf(path))}
                  checked={selection.has(path)}
                  onChange={({ target, nativeEvent }) =>
                    tick(index, target.checked, (nativeEvent as MouseEvent).shiftKey)
                  }
                />
              </label>
              {isFolder ? (
                <a className="file-name" href={paths.folder({ ...place, path })}>
                  {label}
                </a>
              ) : (
                <button className="file-name" type="button" onClick={() => preview(path)}>
                  {label}
                </button>
              )}
              <p className="small soft">
                {parentOf(path) !== place.path && (
                  <a href={paths.folder({ ...place, path: parentOf(path) })}>{parentOf(path)}</a>
                )}
                {!isFolder && <span>{bytes(entry.bytes)}</span>}
                {/* What leads to the data directories of an app has neither a version nor a time. */}
                {entry.version && <Time at={new Date(entry.modified * 1000)} />}
              </p>
            </li>
          );
        })}
      </ul>
      <div ref={end.ref} />
    </div>
  );
}

function Thumbnail({ url, entry }: { url: string; entry: FileEntry }) {
  const [failedUrl, setFailedUrl] = useState('');
  const Icon = entry.isFolder ? Folder : entry.preview ? ICONS[entry.preview] : File;
  return (
    <span className="file-picture">
      {url && url !== failedUrl ? (
        <img src={url} alt="" loading="lazy" draggable={false} onError={() => setFailedUrl(url)} />
      ) : (
        <Icon className="i pic" aria-hidden="true" />
      )}
    </span>
  );
}
