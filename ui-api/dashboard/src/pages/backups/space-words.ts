/** Describes the space that a restore needs on one disk. */

import type { Schemas } from '../../api/generated/api';
import { MAIN } from '../../api/machines';
import { bytes } from '../../lib/format';
import { t } from '../../texts/texts';
import type { MarkName } from '../../ui/mark';

export function describeSpace(space: Schemas['RestoreSpace']): { mark: MarkName; text: string } {
  const { machine, minBytes, maxBytes, freeBytes } = space;
  const texts = t.backups.restore.space;
  const name = space.disk ?? space.path ?? texts.systemDisk;
  const disk = machine === MAIN ? name : `${name} (${machine})`;
  const free = bytes(freeBytes);
  if (minBytes > freeBytes) return { mark: 'fault', text: texts.short(disk, bytes(minBytes), free) };
  if (maxBytes > freeBytes) return { mark: 'flaw', text: texts.uncertain(disk, bytes(maxBytes), free) };
  return { mark: 'ready', text: texts.fits(disk, bytes(maxBytes), free) };
}
