/** The choice of a disk for data. It labels the disks with backups, and warns of the one with the only backup. */
import { endangers, findDiskSafety, type SafetyAnswer } from '../api/safety';
import { ownDiskName } from '../api/storage';
import { t } from '../texts/texts';
import { Select } from '../ui/field';
import { Mark } from '../ui/mark';
import '../ui/states.css';

const texts = t.safety.disks;
/** The empty value belongs to "nothing chosen". No Disk has this name. */
const OWN_DISK = '/';

interface DiskSelectProps {
  label: string;
  answer: SafetyAnswer;
  machine: string;
  /** Without it, the data is new. */
  item?: string;
  /** The empty name means the disk of Hearth's own data. */
  choices: string[];
  /** `undefined` until one is chosen. */
  disk?: string;
  onChange: (disk: string) => void;
}

export function DiskSelect({ label, answer, machine, item, choices, disk, onChange }: DiskSelectProps) {
  const { safety, isLoading } = answer;
  const optionText = (choice: string) => {
    const name = choice || ownDiskName(machine);
    return findDiskSafety(safety, machine, choice)?.targets.length ? texts.withBackups(name) : name;
  };
  return (
    <>
      <Select
        required
        label={label}
        hint={!safety && !isLoading && texts.unknown}
        value={disk === '' ? OWN_DISK : (disk ?? '')}
        onChange={({ target }) => onChange(target.value === OWN_DISK ? '' : target.value)}
      >
        {disk === undefined && <option value="">{texts.choose}</option>}
        {choices.map((choice) => (
          <option key={choice} value={choice || OWN_DISK}>
            {optionText(choice)}
          </option>
        ))}
      </Select>
      {disk !== undefined && endangers(safety, machine, disk, item) && <SameDriveWarning />}
    </>
  );
}

export function SameDriveWarning() {
  return (
    <div className="banner" role="alert">
      <Mark name="flaw" />
      <div>
        <b>{texts.warning}</b>
        <p className="small">{texts.warningHint}</p>
      </div>
    </div>
  );
}
