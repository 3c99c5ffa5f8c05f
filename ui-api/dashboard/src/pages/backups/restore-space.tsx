/** Shows whether a restore fits on its disks. The restore makes its own check, so it never has to wait for this one. */

import { useQuery } from '@tanstack/react-query';
import { isStatus } from '../../api/errors';
import type { Restore } from '../../api/resources';
import { loadSpace } from '../../api/restores';
import { t } from '../../texts/texts';
import { Mark } from '../../ui/mark';
import { describeSpace } from './space-words';

export function RestoreSpace({ spec }: { spec: Restore['spec'] }) {
  // The name of a copy doesn't change its size, and each request reads the backup.
  const request = { ...spec, as: spec.as === undefined ? undefined : 'copy', discardDatabase: undefined };
  const { data, error } = useQuery({
    queryKey: ['restore-space', request],
    queryFn: () => loadSpace(request),
    retry: false,
    refetchOnWindowFocus: false,
    gcTime: 0,
  });
  if (error && isStatus(error, 422)) return <Mark name="fault">{error.message}</Mark>;
  if (error) return <p className="small soft">{t.backups.restore.space.unknown(error.message)}</p>;
  if (!data) return <p className="small soft">{t.backups.restore.space.checking}</p>;
  return data.items
    .filter(({ maxBytes }) => maxBytes > 0)
    .map(describeSpace)
    .map(({ mark, text }) => (
      <Mark key={text} name={mark}>
        {text}
      </Mark>
    ));
}
