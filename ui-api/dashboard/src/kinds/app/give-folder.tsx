/** Gives a folder to an app, from the page of the folder. */
import { useState } from 'react';
import { useObjects } from '../../api/live';
import type { App, Folder } from '../../api/resources';
import { useAction } from '../../components/use-action';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Field, Select } from '../../ui/field';
import { Sheet } from '../../ui/sheet';
import { Failure } from '../../ui/states';
import { replaceSpec } from './actions';
import { defaultPath, foldersFor, folderTitle } from './folder-choices';
import { AccessOptions } from './folder-grants';
import { appName } from './status';
import { useHome } from './use-home';

const texts = t.configuration.folders;
const labelOf = (field: string) => t.form.app[`spec.permissions.folders.${field}`]?.label;

export function GiveFolderButton({ folder, except }: { folder: Folder; except: App[] }) {
  const [isOpen, setOpen] = useState(false);
  const folders = useObjects<Folder>('folders').items;
  const apps = useHome().apps.filter(
    (app) =>
      !except.some(({ metadata }) => metadata.uid === app.metadata.uid) &&
      foldersFor(app, folders).some(({ metadata }) => metadata.uid === folder.metadata.uid),
  );
  if (apps.length === 0 && !isOpen) return null;
  return (
    <p>
      <Button onClick={() => setOpen(true)}>{texts.give}</Button>
      {isOpen && <GiveFolderSheet folder={folder} apps={apps} onClose={() => setOpen(false)} />}
    </p>
  );
}

function GiveFolderSheet({ folder, apps, onClose }: { folder: Folder; apps: App[]; onClose: () => void }) {
  const [uid, setUid] = useState('');
  const [access, setAccess] = useState<'Read' | 'Write'>('Read');
  const [typedPath, setPath] = useState<string>();
  const app = apps.find(({ metadata }) => metadata.uid === uid);
  const granted = app?.spec.permissions?.folders ?? [];
  const taken = granted.map((grant) => grant.path);
  const path = typedPath ?? defaultPath(folder.metadata.name, taken);
  const action = useAction((chosen: App) => {
    const folders = [...granted, { folder: folder.metadata.name, path, access }];
    const permissions = { internet: true, ...chosen.spec.permissions, folders };
    return replaceSpec(chosen, { ...chosen.spec, permissions });
  }, onClose);
  const foot = (
    <>
      <p className="small soft">{texts.restarts}</p>
      <Button
        look="main"
        unavailable={action.unavailable || (!app && texts.app)}
        onClick={() => app && action.run(app)}
      >
        {app ? texts.allow(appName(app)) : t.configuration.form.allow}
      </Button>
    </>
  );
  return (
    <Sheet isOpen onClose={onClose} title={texts.giveTitle(folderTitle(folder))} foot={foot}>
      <div className="settings">
        {action.error && <Failure title={texts.failed} error={action.error} />}
        <Select label={texts.app} data-autofocus value={uid} onChange={({ target }) => setUid(target.value)}>
          <option value="">{t.form.choose}</option>
          {apps.map((other) => (
            <option key={other.metadata.uid} value={other.metadata.uid}>
              {appName(other)}
            </option>
          ))}
        </Select>
        <Select label={labelOf('access')} value={access} onChange={({ target }) => setAccess(target.value as 'Read')}>
          <AccessOptions />
        </Select>
        <Field
          label={labelOf('path')}
          hint={texts.pathHint}
          value={path}
          onChange={({ target }) => setPath(target.value)}
        />
      </div>
    </Sheet>
  );
}
