/** What can be done with the selected entries. It stays in view while the list scrolls. */
import type { ReactNode } from 'react';
import { type FileEntry, MAX_ARCHIVE_NAMES } from '../../api/files';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { ActionButton } from './action-button';
import { actionsFor, downloadAction, type Workplace } from './actions';
import { archiveUrl } from './links';
import type { FileClipboard } from './use-clipboard';
import type { Selection } from './use-selection';

const texts = t.files;

interface SelectionBarProps extends Workplace {
  entries: FileEntry[];
  /** The number of entries in the folder. The results of a search have none. */
  total?: number;
  selection: Selection;
  clipboard: FileClipboard;
  children: ReactNode;
}

export function SelectionBar({ entries, total, selection, clipboard, children, ...workplace }: SelectionBarProps) {
  const { folder, place } = workplace;
  const { selected } = selection;
  const count = total ?? entries.length;
  const isAll = selected.length === entries.length;
  const isWholeFolder = !place.trash && selected.length === total && total > MAX_ARCHIVE_NAMES;
  const actions = actionsFor(workplace, selected).map((action) =>
    isWholeFolder && action.name === 'download' ? downloadAction(selected, archiveUrl(folder, place.path)) : action,
  );
  return (
    <div className="files-bar">
      {entries.length > 0 && (
        <div className="acts">
          <label className="tick">
            <input type="checkbox" checked={isAll} onChange={isAll ? selection.clear : selection.selectAll} />
            <span className="sr">{texts.selectAll}: </span>
            {selected.length > 0 ? texts.selected(selected.length, count) : texts.items(count)}
          </label>
          {actions.map((action) => (
            <ActionButton key={action.name} action={action} />
          ))}
        </div>
      )}
      <div className="acts" aria-live="polite">
        {clipboard.clipped && (
          <>
            <p>{texts.clipped[clipboard.clipped.verb](clipboard.clipped.paths.length)}</p>
            <Button unavailable={clipboard.unavailable} onClick={clipboard.paste}>
              {texts.paste}
            </Button>
            <Button look="plain" onClick={clipboard.clear}>
              {texts.forgetClipped}
            </Button>
          </>
        )}
      </div>
      {children}
    </div>
  );
}
