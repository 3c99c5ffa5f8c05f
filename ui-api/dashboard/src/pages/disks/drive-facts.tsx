/** What a drive is and what is on it, for the list and before it is erased. */

import { useState } from 'react';
import { useTargets } from '../../api/backup-targets';
import { RequestError } from '../../api/errors';
import type { Subject } from '../../api/overview';
import { type Drive, driveName, type Partition } from '../../api/storage';
import { subjectName } from '../../components/issue-words';
import { pathName } from '../../lib/account-name';
import { bytes } from '../../lib/format';
import { t } from '../../texts/texts';
import { Field } from '../../ui/field';
import { VERBATIM } from '../sign-in/credential-form';

const texts = t.storage.drives;
const join = (facts: unknown[]) => facts.filter(Boolean).join(' · ');

/** Names every app, folder and share. A folder and its share have one name. */
export const listNames = (objects: Subject['object'][]) =>
  [...new Set(objects.map((object) => subjectName({ object, chain: [] })))].join(', ');

export function describePartition({ fileSystem, label, bytes: size, disk, mountPoint }: Partition): string {
  const kind = fileSystem === 'crypto_LUKS' ? texts.encrypted : fileSystem ? texts.files(fileSystem) : texts.unknown;
  return join([label, kind, bytes(size), disk ? texts.ofDisk(disk) : mountPoint && texts.mounted(mountPoint)]);
}

export function useIsBackupTarget({ partitions }: Drive): boolean {
  return useTargets().items.some(({ spec: { disk } }) => disk && partitions.some(({ uuid }) => uuid === disk.uuid));
}

export function DriveFacts({ drive }: { drive: Drive }) {
  const { serial, isSystem, condition, temperatureCelsius, partitions } = drive;
  const isBackupTarget = useIsBackupTarget(drive);
  return (
    <>
      <h3>{driveName(drive)}</h3>
      {isBackupTarget && (
        <p>
          <b>{texts.backups}</b>
        </p>
      )}
      {drive.holds?.length ? (
        <p>
          <b>{texts.holds(listNames(drive.holds))}</b>
        </p>
      ) : null}
      {drive.keptData?.length ? (
        <p>
          <b>{texts.keptData(listNames(drive.keptData))}</b>
        </p>
      ) : null}
      {drive.keptData === null && <p>{texts.keptDataUnknown}</p>}
      <p className="soft">
        {join([
          serial && texts.serial(serial),
          isSystem && texts.system,
          condition && texts.conditions[condition],
          typeof temperatureCelsius === 'number' && texts.temperature(temperatureCelsius),
        ])}
      </p>
      {partitions.length === 0 && <p>{texts.empty}</p>}
      {partitions.map((partition) => (
        <p key={partition.device}>{describePartition(partition)}</p>
      ))}
    </>
  );
}

/** Turns the typed name into one that fits into a path. Throws a problem for `NameField` if letters would be lost. */
export function diskNameOf(typed: string): string {
  const name = pathName(typed);
  if (name) return name;
  throw new RequestError(422, t.drives.badName, 'Invalid', [{ field: 'metadata.name', message: t.drives.badName }]);
}

export function NameField({ problem, initial }: { problem?: string; initial?: string | null }) {
  const [typed, setTyped] = useState(initial ?? '');
  const name = pathName(typed);
  return (
    <Field
      {...VERBATIM}
      name="name"
      autoComplete="off"
      label={t.storage.name}
      hint={name && name !== typed ? t.drives.calledAs(name) : t.storage.nameHint}
      problem={typed && !name ? t.drives.badName : problem}
      value={typed}
      onChange={({ target }) => setTyped(target.value)}
    />
  );
}
