/** The folders of an app in its form. Each is picked from a list, and starts with a path that works. */
import { Plus } from 'lucide-react';
import { useState } from 'react';
import { useObjects } from '../../api/live';
import type { App, Folder } from '../../api/resources';
import { type Form, listAt, type Path } from '../../components/form/form';
import { readableName } from '../../lib/known-apps';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Field, Select } from '../../ui/field';
import { defaultPath, foldersFor, folderTitle } from './folder-choices';

const texts = t.configuration.folders;
const FOLDERS = ['spec', 'permissions', 'folders'];
const wordsOf = (field = '') => t.form.app[`spec.permissions.folders${field}`];

type Grant = Partial<Record<'folder' | 'path' | 'access' | 'service', string>> | null;
const nameOf = (grant: Grant) => String(grant?.folder ?? '').split('/')[0] ?? '';

export default function FolderGrants({ app, form }: { app: App; form: Form }) {
  const folders = foldersFor(app, useObjects<Folder>('folders').items);
  const grants = listAt<Grant>(form, FOLDERS);
  const [added, setAdded] = useState<number>();
  const names = folders.map(({ metadata }) => metadata.name);
  const next = names.find((name) => !grants.map(nameOf).includes(name)) ?? names[0];
  const add = (folder: string) => {
    const path = defaultPath(
      folder,
      grants.map((grant) => grant?.path),
    );
    form.set([...FOLDERS, grants.length], { folder, path, access: 'Read' });
    setAdded(grants.length);
  };
  const rows = grants.map((_, index) => ({ index, title: t.form.item(wordsOf()?.item ?? '', index + 1) }));
  return (
    <fieldset className="field group">
      <legend>{wordsOf()?.label}</legend>
      <p className={form.problemAt(FOLDERS) ? 'problem' : 'hint'}>{form.problemAt(FOLDERS) ?? wordsOf()?.hint}</p>
      <div className="items">
        {rows.map(({ index, title }) => (
          <div key={title} className="item">
            <fieldset className="field group">
              <legend>{title}</legend>
              <GrantFields {...{ app, form, folders, index }} isNew={index === added} />
            </fieldset>
            <Button look="link" onClick={() => form.set([...FOLDERS, index], undefined)}>
              {t.form.remove}
              <span className="sr"> {title}</span>
            </Button>
          </div>
        ))}
        <Button look="link" unavailable={!next && texts.none} onClick={() => next && add(next)}>
          <Plus className="i" aria-hidden="true" />
          {t.form.add}
          <span className="sr"> {wordsOf()?.item}</span>
        </Button>
      </div>
    </fieldset>
  );
}

interface GrantFieldsProps {
  app: App;
  form: Form;
  folders: Folder[];
  index: number;
  isNew: boolean;
}

function GrantFields({ app, form, folders, index, isNew }: GrantFieldsProps) {
  const grants = listAt<Grant>(form, FOLDERS);
  const grant = grants[index] ?? {};
  const name = nameOf(grant);
  const inside = String(grant.folder ?? '').slice(name.length + 1);
  const at = (field: string): Path => [...FOLDERS, index, field];
  const bind = (field: keyof typeof grant) => ({
    label: wordsOf(`.${field}`)?.label,
    problem: form.problemAt(at(field)),
    value: grant[field] ?? '',
    onChange: ({ target }: { target: { value: string } }) => form.set(at(field), target.value || undefined),
  });
  const choose = (folder: string) => {
    const taken = grants.filter((_, other) => other !== index).map((other) => other?.path);
    // A path that somebody typed, or that the app uses already, stays.
    const follows = !grant.path || (isNew && grant.path === defaultPath(name, taken));
    form.set([...FOLDERS, index], { ...grant, folder, path: follows ? defaultPath(folder, taken) : grant.path });
  };
  const parts = app.status?.services?.map((service) => service.name) ?? [];
  const problem = form.problemAt(at('folder'));
  return (
    <div className="members">
      <Select
        label={texts.which}
        problem={inside ? undefined : problem}
        autoFocus={isNew}
        value={name}
        onChange={({ target }) => choose(target.value)}
      >
        {!folders.some(({ metadata }) => metadata.name === name) && <option value={name}>{texts.missing(name)}</option>}
        {folders.map((folder) => (
          <option key={folder.metadata.name} value={folder.metadata.name}>
            {folderTitle(folder)}
          </option>
        ))}
      </Select>
      <Select {...bind('access')} value={grant.access ?? 'Read'}>
        <AccessOptions />
      </Select>
      <Field
        label={texts.inside}
        hint={texts.insideHint}
        problem={inside && problem ? texts.badInside : undefined}
        autoCapitalize="none"
        value={inside}
        onChange={({ target }) => form.set(at('folder'), target.value ? `${name}/${target.value}` : name)}
      />
      <Field {...bind('path')} hint={texts.pathHint} autoCapitalize="none" spellCheck={false} />
      {(parts.length > 1 || grant.service) && (
        <Select {...bind('service')}>
          <option value="">{texts.mainPart}</option>
          {[...new Set([...parts, grant.service])].filter(Boolean).map((part = '') => (
            <option key={part} value={part}>
              {readableName(part)}
            </option>
          ))}
        </Select>
      )}
    </div>
  );
}

export function AccessOptions() {
  return Object.entries(wordsOf('.access')?.options ?? {}).map(([value, label]) => (
    <option key={value} value={value}>
      {label}
    </option>
  ));
}
