import { expect, test } from 'vitest';
import { bytes } from '../../lib/format';
import { describeSpace } from './space-words';

test.each([
  [1e6, 2e6, 'ready', 2e6],
  [1e6, 9e6, 'flaw', 9e6],
  [7e6, 9e6, 'fault', 7e6],
])('%d to %d bytes on a disk with 5 MB free is %s', (minBytes, maxBytes, mark, shown) => {
  const disk = { machine: 'attic', disk: 'tank', path: '/mnt/hearth-disks/tank' };
  const described = describeSpace({ ...disk, minBytes, maxBytes, freeBytes: 5e6 });
  expect(described.mark).toBe(mark);
  expect(described.text).toContain('tank (attic)');
  expect(described.text).toContain(bytes(shown));
});
