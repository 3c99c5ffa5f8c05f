/** The one folder that members may give to an app of their own: their own files, or a part of them. */
import { type Form, listAt } from '../../components/form/form';
import { t } from '../../texts/texts';
import { Field, Select } from '../../ui/field';
import { defaultPath } from './folder-choices';

const texts = t.files.ownFolder;
const folderTexts = t.configuration.folders;
const FOLDERS = ['spec', 'permissions', 'folders'];
const OWN_FOLDER = 'files';

type Grant = Partial<Record<'folder' | 'path' | 'access', string>> | null;

export default function OwnFolder({ form }: { form: Form }) {
  const grants = listAt<Grant>(form, FOLDERS);
  const found = grants.findIndex((grant) => String(grant?.folder).split('/')[0] === OWN_FOLDER);
  const grant = grants[found];
  const at = [...FOLDERS, grant ? found : grants.length];
  const added = {
    folder: OWN_FOLDER,
    path: defaultPath(
      OWN_FOLDER,
      grants.map((other) => other?.path),
    ),
  };
  return (
    <>
      <Select
        label={texts.label}
        problem={form.problemAt(FOLDERS)}
        value={grant ? (grant.access ?? 'Read') : ''}
        onChange={({ target }) =>
          form.set(at, target.value ? { ...(grant ?? added), access: target.value } : undefined)
        }
      >
        <option value="">{texts.none}</option>
        <option value="Read">{texts.read}</option>
        <option value="Write">{texts.write}</option>
      </Select>
      {grant && (
        <>
          <Field
            label={folderTexts.inside}
            hint={folderTexts.insideHint}
            problem={form.problemAt([...at, 'folder']) && folderTexts.badInside}
            autoCapitalize="none"
            value={String(grant.folder).slice(OWN_FOLDER.length + 1)}
            onChange={({ target }) =>
              form.set([...at, 'folder'], target.value ? `${OWN_FOLDER}/${target.value}` : OWN_FOLDER)
            }
          />
          <Field
            label={t.form.app['spec.permissions.folders.path']?.label}
            hint={folderTexts.pathHint}
            problem={form.problemAt([...at, 'path'])}
            autoCapitalize="none"
            value={grant.path ?? ''}
            onChange={({ target }) => form.set([...at, 'path'], target.value || undefined)}
          />
        </>
      )}
    </>
  );
}
