/** The entries of a folder, as a list or as a grid. */
import { useIntersection, useLongPress } from '@mantine/hooks';
import { Ellipsis, File, FileText, Film, Folder, Image, Music, Play } from 'lucide-react';
import { type MouseEvent, type TouchEvent, useDeferredValue, useEffect, useState } from 'react';
import { type FileEntry, nameOf, parentOf } from '../../api/files';
import { bytes } from '../../lib/format';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Time } from '../../ui/time';
import type { Workplace } from './actions';
import { anchorBelow, type MenuAnchor } from './entry-menu';
import { thumbnailUrl } from './links';
import { useEntryDrag } from './use-entry-drag';
import type { Selection } from './use-selection';

const texts = t.files;
/** So many entries fill a screen, and are painted before the others. */
const FIRST_SCREEN = 24;
const ICONS = { Picture: Image, Video: Film, Sound: Music, Pdf: FileText, Text: FileText };

interface EntryListProps extends Workplace {
  entries: FileEntry[];
  view: 'list' | 'grid';
  selection: Selection;
  /** The entry whose menu is open. */
  menuPath?: string;
  openMenu: (anchor: MenuAnchor) => void;
  openFile: (path: string) => void;
  loadMore?: () => void;
}

export function EntryList(props: EntryListProps) {
  const { entries, view, selection, menuPath, openMenu, loadMore, place } = props;
  const isWhole = useDeferredValue(true, entries.length <= FIRST_SCREEN);
  const end = useIntersection({ rootMargin: '600px' });
  const isAtEnd = end.entry?.isIntersecting;
  // biome-ignore lint/correctness/useExhaustiveDependencies: only reaching the end loads a page
  useEffect(() => void (isAtEnd && loadMore?.()), [isAtEnd]);
  const startDrag = useEntryDrag(props);
  // Safari on an iPhone sends no event `contextmenu`.
  const longPress = useLongPress(
    (event) => {
      const touch = (event as TouchEvent).touches[0];
      const path = (event.target as Element).closest('li')?.dataset.path;
      if (touch && path) openMenu({ path, x: touch.clientX, y: touch.clientY });
    },
    { events: ['touch'], threshold: 500, cancelOnMove: true, onFinish: (event) => event.preventDefault() },
  );
  return (
    <div>
      <ul className={`file-entries as-${view}`} aria-label={texts.title} {...longPress}>
        {(isWhole ? entries : entries.slice(0, FIRST_SCREEN)).map((entry) => (
          <li
            key={entry.path}
            data-path={entry.path}
            data-drop-path={entry.isFolder && !place.trash ? entry.path : undefined}
            data-has-menu={entry.path === menuPath || undefined}
            draggable={Boolean(startDrag)}
            onDragStart={(event) => startDrag?.(event, selection.around(entry.path))}
            onContextMenu={(event) => {
              event.preventDefault();
              openMenu({ path: entry.path, x: event.clientX, y: event.clientY });
            }}
          >
            <Entry {...props} entry={entry} />
          </li>
        ))}
      </ul>
      {isWhole && <div ref={end.ref} />}
    </div>
  );
}

function Entry({
  entry,
  folder,
  place,
  selection,
  menuPath,
  openMenu,
  openFile,
}: EntryListProps & { entry: FileEntry }) {
  const { path, isFolder } = entry;
  const select = (isRange: boolean) => (isRange ? selection.extendTo(path) : selection.toggle(path));
  const onClick = (event: MouseEvent) => {
    if (event.shiftKey || event.ctrlKey || event.metaKey) {
      event.preventDefault();
      select(event.shiftKey);
    } else if (!isFolder) openFile(path);
  };
  const label = (
    <>
      <Thumbnail url={entry.hasThumbnail && !place.trash ? thumbnailUrl(folder, entry) : ''} entry={entry} />
      <span>{nameOf(path)}</span>
    </>
  );
  return (
    <>
      <label>
        <input
          type="checkbox"
          aria-label={texts.select(nameOf(path))}
          checked={selection.has(path)}
          onChange={({ nativeEvent }) => select((nativeEvent as PointerEvent).shiftKey)}
        />
      </label>
      {isFolder ? (
        <a className="file-name" href={paths.folder({ ...place, path })} draggable={false} onClick={onClick}>
          {label}
        </a>
      ) : (
        <button className="file-name" type="button" onClick={onClick}>
          {label}
        </button>
      )}
      <p className="small soft">
        {parentOf(path) !== place.path && (
          <a href={paths.folder({ ...place, path: parentOf(path) })}>{parentOf(path)}</a>
        )}
        {!isFolder && <span>{bytes(entry.bytes)}</span>}
        {/* What leads to the data directories of an app has neither a version nor a time. */}
        {entry.version && <Time at={new Date((entry.takenAt ?? entry.modified) * 1000)} />}
      </p>
      {/* The keyboard has the menu key, and is spared a third stop in each row. */}
      <Button
        look="more"
        tabIndex={-1}
        aria-haspopup="menu"
        aria-expanded={path === menuPath}
        aria-label={texts.moreFor(nameOf(path))}
        onClick={({ currentTarget }) => openMenu(anchorBelow(path, currentTarget))}
      >
        <Ellipsis className="i" aria-hidden="true" />
      </Button>
    </>
  );
}

function Thumbnail({ url, entry }: { url: string; entry: FileEntry }) {
  const [failedUrl, setFailedUrl] = useState('');
  const Icon = entry.isFolder ? Folder : entry.preview ? ICONS[entry.preview] : File;
  return (
    <span className="file-picture">
      {url && url !== failedUrl ? (
        <>
          <img src={url} alt="" loading="lazy" draggable={false} onError={() => setFailedUrl(url)} />
          {entry.preview === 'Video' && <Play className="i file-play" aria-hidden="true" />}
        </>
      ) : (
        <Icon className="i pic" aria-hidden="true" />
      )}
    </span>
  );
}
