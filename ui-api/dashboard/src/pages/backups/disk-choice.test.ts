import { expect, test } from 'vitest';
import type { BackupDisk } from '../../api/backup-targets';
import type { Drive } from '../../api/storage';
import { findDefault, listOptions } from './disk-choice';

const disk = (uuid: string, holds: string[]) => ({ uuid, holds, bytes: 1, isRemovable: uuid === 'data' }) as BackupDisk;
const drive = (fingerprint: string, obstacle?: string) =>
  ({ fingerprint, obstacle, device: '/dev/sdb', bytes: 1, partitions: [] }) as unknown as Drive;

test('neither the drive of the data nor one that is erased is preselected', () => {
  const [withData, drives] = [disk('data', ['folder/photos']), [drive('blank'), drive('system', 'holds the system')]];
  expect(findDefault(listOptions([withData], drives))).toBeUndefined();
  const options = listOptions([withData, disk('free', [])], drives);
  expect(options.map(({ id }) => id)).toEqual(['free', 'blank', 'data']);
  expect(findDefault(options)?.id).toBe('free');
});
