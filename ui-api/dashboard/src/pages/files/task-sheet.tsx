/** The sheet of a task: a name, a folder, a link, earlier versions, or the confirmation of a final deletion. */
import { lazy, Suspense, useId, useState } from 'react';
import { createDirectory, type FilePlace, joinPath, nameOf, parentOf, transferFile } from '../../api/files';
import { useAction } from '../../components/use-action';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Field } from '../../ui/field';
import { Sheet } from '../../ui/sheet';
import type { Workplace } from './actions';
import { FolderPicker } from './folder-picker';
import { problemOf } from './problems';
import type { Tasks } from './use-tasks';
import { VersionsSheet } from './versions-sheet';

const texts = t.files;
const LinkSheet = lazy(() => import('./link-sheet').then(({ LinkSheet }) => ({ default: LinkSheet })));

export function TaskSheet({ folder, place, tasks }: Workplace) {
  if (!tasks.question) return null;
  const { kind, paths, isFolder = false } = tasks.question;
  const onClose = () => tasks.ask(undefined);
  const what = paths.length === 1 ? texts.quoted(nameOf(paths.join())) : texts.items(paths.length);
  if (kind === 'newFolder' || kind === 'rename') return <NameSheet {...{ place, tasks, onClose }} renamed={paths[0]} />;
  if (kind === 'versions') return <VersionsSheet {...{ folder, onClose }} path={paths.join()} />;
  if (kind === 'link')
    return (
      <Suspense>
        <LinkSheet share={place.share} path={paths.join()} {...{ isFolder, onClose }} />
      </Suspense>
    );
  if (kind !== 'erase') {
    const onChoose = (goal: FilePlace) => void tasks.transfer(kind, paths, goal);
    return <FolderPicker verb={kind} start={place} {...{ paths, what, onChoose, onClose }} />;
  }
  const isWholeTrash = paths[0] === '';
  const foot = (
    <>
      <Button look="plain" data-autofocus onClick={onClose}>
        {texts.keep}
      </Button>
      <Button look="risk" unavailable={tasks.unavailable} onClick={() => void tasks.erase(paths)}>
        {isWholeTrash ? texts.emptyTrash : texts.erase}
      </Button>
    </>
  );
  return (
    <Sheet
      isOpen
      onClose={onClose}
      title={isWholeTrash ? texts.emptyTrashTitle(folder.title) : texts.eraseTitle(what)}
      foot={foot}
    >
      <p>{texts.eraseHint}</p>
      {paths.length > 1 && <p className="small soft file-words">{paths.map(nameOf).join(', ')}</p>}
    </Sheet>
  );
}

interface NameSheetProps {
  place: FilePlace;
  tasks: Tasks;
  /** Without it, the name is that of a new folder. */
  renamed?: string;
  onClose: () => void;
}

function NameSheet({ place, tasks, renamed, onClose }: NameSheetProps) {
  const form = useId();
  const oldName = nameOf(renamed ?? '');
  const [typed, setTyped] = useState(oldName);
  const name = typed.trim();
  const save = useAction(async () => {
    if (!renamed) await createDirectory(place.share, joinPath(place.path, name));
    else if (name !== oldName)
      await transferFile(place.share, 'move', {
        path: renamed,
        to: joinPath(parentOf(renamed), name),
        ifExists: 'Refuse',
      });
    await tasks.refresh();
  }, onClose);
  const slash = name.includes('/') && texts.noSlash;
  const unavailable = save.unavailable || slash || (!name && texts.enterName) || (save.isAsked && texts.working);
  const foot = (
    <Button look="main" type="submit" form={form} unavailable={unavailable}>
      {renamed ? texts.rename : texts.createFolder}
    </Button>
  );
  return (
    <Sheet isOpen onClose={onClose} title={renamed ? texts.rename : texts.newFolder} foot={foot}>
      <form
        id={form}
        onSubmit={(event) => {
          event.preventDefault();
          if (!unavailable) save.run();
        }}
      >
        <Field
          label={texts.name}
          data-autofocus
          value={typed}
          problem={slash || (save.error ? problemOf(save.error) : undefined)}
          // Typing replaces the name and keeps an ending such as `.jpg`.
          onFocus={({ target }) => target.setSelectionRange(0, typed.replace(/(?!^)\.\w+$/, '').length)}
          onChange={({ target }) => setTyped(target.value)}
        />
      </form>
    </Sheet>
  );
}
