import { useQuery } from '@tanstack/react-query';
import { type DiskItem, measureDisk } from '../../api/disk';
import { isMember } from '../../api/role';
import { bytes } from '../../lib/format';
import { t } from '../../texts/texts';

/** How much the deletion of an app's data takes with it. Only admins may measure the disk. */
export function DataSize({
  kind,
  namespace,
  name,
  machine,
}: Pick<DiskItem, 'kind' | 'name'> & { namespace?: string; machine: string }) {
  const { data } = useQuery({
    queryKey: ['data size', machine],
    queryFn: () => measureDisk(machine),
    enabled: !isMember(),
    gcTime: 0,
  });
  const items = data?.items.filter((item) => item.kind === kind && item.namespace === namespace && item.name === name);
  const sum = (field: 'bytes' | 'files') => items?.reduce((total, item) => total + item[field], 0) ?? 0;
  const more = items?.some(({ isPartial }) => isPartial) ? '> ' : '';
  return (
    <span role="status">
      {sum('files') > 1 &&
        t.app.remove.dataSize(more + bytes(sum('bytes')), more + sum('files').toLocaleString(t.language))}
    </span>
  );
}
