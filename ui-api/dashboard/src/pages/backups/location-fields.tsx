/** The fields that say where backups are. `readPlace` reads them by their names. */
import type { UseQueryResult } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import type { BackupDisk, Location } from '../../api/backup-targets';
import { bytes } from '../../lib/format';
import { t } from '../../texts/texts';
import { Choice, Field, Select, TextArea } from '../../ui/field';
import { PasswordField } from '../../ui/password-field';
import { Empty, Failure, Loading } from '../../ui/states';
import { VERBATIM } from '../sign-in/credential-form';
import { DEFAULT_PATH, diskName, PLACE_KINDS, type PlaceKind } from './location';
import { NasFields, NewNasFields } from './nas-fields';
import './backups.css';

const texts = t.backups.place;
const FIELDS = [
  'disk.uuid',
  'disk.path',
  'folder',
  'sftp.host',
  'sftp.port',
  'sftp.user',
  'sftp.path',
  's3.url',
  's3.region',
  'rest.url',
] as const;
const OPTIONAL = { ...VERBATIM, required: false };
/** The password of another server is not the one that the browser has saved for this page. */
const FOREIGN_PASSWORD = { name: 'password', autoComplete: 'new-password' };

/** A disk that is plugged in while the form is open appears by itself. */
export const DISK_POLLING = { refetchInterval: 3000, retry: false };

type Problems = Partial<Record<(typeof FIELDS)[number], string>>;

export function locationProblems(problem: (field: string) => string | undefined): Problems {
  return Object.fromEntries(FIELDS.map((field) => [field, problem(`spec.${field}`)]));
}

interface LocationFieldsProps {
  kind: PlaceKind;
  onKind: (kind: PlaceKind) => void;
  disks: UseQueryResult<BackupDisk[]>;
  initial?: Location;
  problems?: Problems;
  /** Takes the place of the list of disks. */
  diskFields?: ReactNode;
  /** `kept` hides the fields. `passwordOnly` is for the first run, where no SSH key can be shown. */
  credentials?: 'asked' | 'kept' | 'passwordOnly';
}

export function LocationFields(props: LocationFieldsProps) {
  const { kind, onKind } = props;
  const options = PLACE_KINDS.map((value) => ({ value, label: texts.kinds[value] }));
  const Fields = {
    disk: DiskFields,
    nas: ShareFields,
    friend: FriendFields,
    folder: FolderFields,
    sftp: SftpFields,
    s3: S3Fields,
    rest: RestFields,
  }[kind];
  return (
    <>
      <div className="field place-kind">
        <Choice label={texts.kind} options={options} value={kind} onChange={onKind} />
        <p className="hint">{texts.about[kind]}</p>
      </div>
      {(kind === 'disk' && props.diskFields) || <Fields {...props} />}
    </>
  );
}

function DiskFields({ disks: { data, error }, initial, problems }: LocationFieldsProps) {
  if (!data) return error ? <Failure title={texts.noDisks} error={error} /> : <Loading lines={2} />;
  const known = initial?.disk?.uuid;
  if (data.length === 0 && !known) return <Empty title={texts.noDisks}>{texts.noDisksHint}</Empty>;
  const disks = data.toSorted((a, b) => Number(b.isRemovable) - Number(a.isRemovable));
  return (
    <>
      <Select name="uuid" label={texts.disk} defaultValue={known} problem={problems?.['disk.uuid']}>
        {disks.map((disk) => (
          <option key={disk.uuid} value={disk.uuid}>
            {[...new Set([diskName(disk), disk.model, bytes(disk.bytes), disk.mountPoint])].filter(Boolean).join(', ')}
          </option>
        ))}
        {known && !disks.some(({ uuid }) => uuid === known) && <option value={known}>{texts.absentDisk}</option>}
      </Select>
      <Field
        {...VERBATIM}
        name="path"
        label={texts.diskPath}
        defaultValue={initial?.disk?.path ?? DEFAULT_PATH}
        problem={problems?.['disk.path']}
      />
    </>
  );
}

function ShareFields({ initial, problems, credentials }: LocationFieldsProps) {
  return credentials === 'passwordOnly' ? (
    <NewNasFields />
  ) : (
    <NasFields folder={initial?.folder} problem={problems?.folder} />
  );
}

function FriendFields() {
  return (
    <TextArea {...VERBATIM} name="friendCode" rows={6} autoComplete="off" label={texts.code} hint={texts.codeHint} />
  );
}

function FolderFields({ initial, problems }: LocationFieldsProps) {
  return (
    <Field
      {...VERBATIM}
      name="path"
      label={texts.folder}
      hint={texts.folderHint}
      defaultValue={initial?.folder ?? ''}
      problem={problems?.folder}
    />
  );
}

function SftpFields({ initial, problems, credentials }: LocationFieldsProps) {
  const { host, port, user, path = DEFAULT_PATH } = initial?.sftp ?? {};
  const needsPassword = credentials === 'passwordOnly';
  return (
    <>
      <div className="host-and-port">
        <Field
          {...VERBATIM}
          name="host"
          label={texts.host}
          hint={texts.hostHint}
          defaultValue={host}
          problem={problems?.['sftp.host']}
        />
        <Field
          name="port"
          type="number"
          min={1}
          max={65535}
          label={texts.port}
          defaultValue={port ?? 22}
          problem={problems?.['sftp.port']}
        />
      </div>
      <Field
        {...VERBATIM}
        name="username"
        autoComplete="off"
        label={texts.user}
        defaultValue={user}
        problem={problems?.['sftp.user']}
      />
      {credentials !== 'kept' && (
        <PasswordField
          {...FOREIGN_PASSWORD}
          label={texts.password}
          required={needsPassword}
          hint={!needsPassword && texts.sftpPasswordHint}
        />
      )}
      <Field {...VERBATIM} name="path" label={texts.sftpPath} defaultValue={path} problem={problems?.['sftp.path']} />
    </>
  );
}

function S3Fields({ initial, problems, credentials }: LocationFieldsProps) {
  return (
    <>
      <Field
        {...VERBATIM}
        name="url"
        label={texts.bucket}
        hint={texts.bucketHint}
        defaultValue={initial?.s3?.url}
        problem={problems?.['s3.url']}
      />
      <Field
        {...OPTIONAL}
        name="region"
        label={texts.region}
        hint={texts.regionHint}
        defaultValue={initial?.s3?.region ?? ''}
        problem={problems?.['s3.region']}
      />
      {credentials !== 'kept' && (
        <>
          <Field {...VERBATIM} name="username" autoComplete="off" label={texts.keyId} />
          <PasswordField {...FOREIGN_PASSWORD} label={texts.keySecret} />
        </>
      )}
    </>
  );
}

function RestFields({ initial, problems, credentials }: LocationFieldsProps) {
  return (
    <>
      <Field
        {...VERBATIM}
        name="url"
        label={texts.url}
        hint={texts.urlHint}
        defaultValue={initial?.rest?.url}
        problem={problems?.['rest.url']}
      />
      {credentials !== 'kept' && (
        <>
          <Field {...OPTIONAL} name="username" autoComplete="off" label={texts.user} hint={texts.optional} />
          <PasswordField {...FOREIGN_PASSWORD} label={texts.password} required={false} />
        </>
      )}
    </>
  );
}
