/** The disks that can hold backups as they are, and the drives that can be erased for them. */
import type { BackupDisk } from '../../api/backup-targets';
import { type Drive, driveName } from '../../api/storage';
import { bytes } from '../../lib/format';
import { t } from '../../texts/texts';
import { describePartition } from '../disks/drive-facts';
import { isBlank } from '../disks/erase-proof';
import { diskName } from './location';
import './set-up.css';

const texts = t.drives;

export interface DiskOption {
  /** The UUID of a disk, or the fingerprint of a drive, so that nothing else takes the place of the chosen one. */
  id: string;
  title: string;
  note?: string;
  /** The items on the same drive. */
  holds: string[];
  /** It is erased first. */
  drive?: Drive;
}

/** The harmless ones first. `known` is the UUID of the target that is being changed. */
export function listOptions(disks: BackupDisk[], drives: Drive[], known?: string): DiskOption[] {
  const formatted = disks
    .toSorted((a, b) => Number(b.isRemovable) - Number(a.isRemovable))
    .map((disk) => ({
      id: disk.uuid,
      title: [...new Set([diskName(disk), disk.model, bytes(disk.bytes), disk.mountPoint])].filter(Boolean).join(', '),
      note: disk.holds.length > 0 ? texts.holdsData : texts.keepsFiles,
      holds: disk.holds,
    }));
  const erasable = drives
    .filter(({ obstacle }) => !obstacle)
    .toSorted((a, b) => Number(isBlank(b)) - Number(isBlank(a)))
    .map((drive) => ({
      id: drive.fingerprint,
      title: texts.erase(driveName(drive)),
      note: isBlank(drive) ? t.storage.drives.empty : texts.loses(drive.partitions.map(describePartition).join('; ')),
      holds: [],
      drive,
    }));
  const isAbsent = known && !disks.some(({ uuid }) => uuid === known);
  const absent = isAbsent ? [{ id: known, title: t.backups.place.absentDisk, holds: [] }] : [];
  const withData = formatted.filter(({ holds }) => holds.length > 0);
  return [...formatted.filter(({ holds }) => holds.length === 0), ...absent, ...erasable, ...withData];
}

/** Never a drive that would be erased, or one that holds the data. */
export const findDefault = (options: DiskOption[]) => options.find(({ drive, holds }) => !drive && holds.length === 0);

interface DiskChoiceProps {
  options: DiskOption[];
  chosen?: DiskOption;
  onChoose: (id: string) => void;
}

export function DiskChoice({ options, chosen, onChoose }: DiskChoiceProps) {
  return (
    <fieldset className="disk-choice">
      <legend>{t.backups.place.disk}</legend>
      {options.map(({ id, title, note }) => (
        <label key={id} className="tick">
          <input type="radio" name="uuid" value={id} checked={id === chosen?.id} onChange={() => onChoose(id)} />
          <span>
            {title} <span className="small soft">{note}</span>
          </span>
        </label>
      ))}
    </fieldset>
  );
}
