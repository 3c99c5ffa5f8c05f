/** The choice of the disk for a new app's data, once the server has more than its own. */
import { listMounted, useDisks } from '../../api/storage';
import { t } from '../../texts/texts';
import { Select } from '../../ui/field';

export function PlanDisk({ disk, onChange }: { disk?: string | null; onChange: (disk?: string) => void }) {
  const disks = listMounted(useDisks().items, 'apps');
  if (disks.length === 0) return null;
  return (
    <Select
      label={t.storage.places.forApp}
      value={disk ?? ''}
      onChange={({ target }) => onChange(target.value || undefined)}
    >
      <option value="">{t.storage.ownDisk}</option>
      {disks.map((name) => (
        <option key={name}>{name}</option>
      ))}
    </Select>
  );
}
