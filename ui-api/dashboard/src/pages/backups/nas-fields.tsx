/** The fields of a place on another NAS. `readPlace` and `readShare` read them by their names. */
import { useState } from 'react';
import { MAIN } from '../../api/machines';
import { useDisks } from '../../api/storage';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Choice, Field, Select } from '../../ui/field';
import { PasswordField } from '../../ui/password-field';
import { Empty, Loading } from '../../ui/states';
import { VERBATIM } from '../sign-in/credential-form';
import { DEFAULT_PATH, shareOf, splitDiskPath } from './location';

const texts = t.backups.place;
const PROTOCOLS = [
  { value: 'smb', label: 'SMB' },
  { value: 'nfs', label: 'NFS' },
];

/** Offers the NAS that are Disks already. `folder` is the place of a target that is being changed. */
export function NasFields({ folder, problem }: { folder?: string | null; problem?: string }) {
  const { items, isComplete } = useDisks(MAIN);
  const known = splitDiskPath(folder);
  const disks = items.filter(
    ({ metadata, spec, status }) => shareOf(spec) && (status?.mountPoint || metadata.name === known?.disk),
  );
  if (!isComplete) return <Loading lines={2} />;
  if (disks.length === 0)
    return (
      <Empty title={texts.nas.none} action={<a href={paths.disks}>{texts.nas.open}</a>}>
        {texts.nas.noneHint}
      </Empty>
    );
  return (
    <>
      <Select name="nas" label={texts.nas.share} defaultValue={known?.disk}>
        {disks.map(({ metadata, spec }) => (
          <option key={metadata.name} value={metadata.name}>
            {`${metadata.name} (${shareOf(spec)})`}
          </option>
        ))}
      </Select>
      <Field
        {...VERBATIM}
        name="path"
        label={texts.nas.path}
        defaultValue={known?.path ?? DEFAULT_PATH}
        problem={problem}
      />
    </>
  );
}

/** At the first run there are no Disks yet. */
export function NewNasFields() {
  const [protocol, setProtocol] = useState('smb');
  const isSmb = protocol === 'smb';
  return (
    <>
      <div className="field">
        <Choice label={texts.nas.protocol} options={PROTOCOLS} value={protocol} onChange={setProtocol} />
      </div>
      <Field {...VERBATIM} name="host" label={texts.host} hint={texts.hostHint} />
      <Field
        {...VERBATIM}
        key={protocol}
        name={isSmb ? 'share' : 'export'}
        label={isSmb ? texts.nas.share : texts.nas.export}
      />
      {isSmb && (
        <>
          <Field
            {...VERBATIM}
            required={false}
            name="username"
            autoComplete="off"
            label={texts.user}
            hint={texts.optional}
          />
          <PasswordField name="password" autoComplete="new-password" label={texts.password} required={false} />
        </>
      )}
      <Field {...VERBATIM} name="path" label={texts.nas.path} defaultValue={DEFAULT_PATH} />
    </>
  );
}
