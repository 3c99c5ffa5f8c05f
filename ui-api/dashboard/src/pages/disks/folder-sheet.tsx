/** Creates a folder on a Disk: an empty one, or one for files that are there. Without a Disk it is on the machine's own. */

import { use } from 'react';
import { MAIN, nodeField, ShownMachine } from '../../api/machines';
import { DISPLAY_NAME, type Disk } from '../../api/resources';
import { endangers, useSafety } from '../../api/safety';
import { createFolder } from '../../api/shares';
import type { MountedDisk } from '../../api/storage';
import { SameDriveWarning } from '../../components/disk-select';
import { t } from '../../texts/texts';
import { Field, Select } from '../../ui/field';
import { Sheet } from '../../ui/sheet';
import { networkName, unusedName } from '../shares/new-folder-sheet';
import { useEntries } from '../shares/use-entries';
import { CredentialForm } from '../sign-in/credential-form';

const texts = t.storage.folder;

interface FolderPlace {
  disk?: Disk;
  mounted?: MountedDisk;
}

export function FolderSheet({ disk, mounted, onClose }: FolderPlace & { onClose: () => void }) {
  const machine = use(ShownMachine);
  return (
    <Sheet
      isOpen
      onClose={onClose}
      title={texts.title(mounted?.name ?? machine)}
      subtitle={machine !== MAIN && t.machines.folderOn(machine)}
    >
      <FolderForm {...{ disk, mounted }} onCreated={onClose} />
    </Sheet>
  );
}

export function FolderForm({ disk, mounted, onCreated }: FolderPlace & { onCreated: (title: string) => void }) {
  const machine = use(ShownMachine);
  const top = disk?.status?.mountPoint ?? '';
  const { entries } = useEntries();
  const isRisky = endangers(useSafety().safety, machine, mounted?.name ?? '');
  const send = async (value: (name: string) => string) => {
    const [title, path] = [value('title').trim(), value('path')];
    if (!title) throw new Error(t.shares.create.nameEmpty);
    const metadata = { name: networkName(title) || unusedName(entries), annotations: { [DISPLAY_NAME]: title } };
    await createFolder(metadata, { ...(path ? { path } : { storage: mounted?.name }), node: nodeField(machine) });
    onCreated(title);
  };
  return (
    <CredentialForm button={t.shares.create.action} send={send}>
      {(problem) => (
        <>
          <Field name="title" required maxLength={50} label={t.shares.create.name} problem={problem('metadata.name')} />
          {mounted && (
            <Select name="path" label={texts.contents} problem={problem('spec.path')}>
              <option value="">{texts.empty}</option>
              {mounted.directories.map((directory) => (
                <option key={directory} value={`${top}/${directory}`}>
                  {texts.existing(directory)}
                </option>
              ))}
              <option value={top}>{texts.whole}</option>
            </Select>
          )}
          {isRisky && <SameDriveWarning />}
        </>
      )}
    </CredentialForm>
  );
}
