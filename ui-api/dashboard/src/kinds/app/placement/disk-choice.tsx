/** The choice of the disk for an app's data, once a machine has more than its own. */
import { listMounted, ownDiskName, useDisks } from '../../../api/storage';
import { t } from '../../../texts/texts';
import { Select } from '../../../ui/field';

interface DiskChoiceProps {
  machine: string;
  disk?: string | null;
  onChange: (disk?: string) => void;
}

export function DiskChoice({ machine, disk, onChange }: DiskChoiceProps) {
  const disks = listMounted(useDisks(machine).items, 'apps');
  if (disks.length === 0) return null;
  return (
    <Select
      label={t.storage.places.forApp}
      value={disk ?? ''}
      onChange={({ target }) => onChange(target.value || undefined)}
    >
      <option value="">{ownDiskName(machine)}</option>
      {disks.map((name) => (
        <option key={name}>{name}</option>
      ))}
    </Select>
  );
}
