import { expect, test } from 'vitest';
import type { MdnsName } from '../../api/resources';
import { groupByVisibility } from './visibility';

const name = (host: string, status?: MdnsName['status']) => ({ spec: { host }, status });

test('groups names by the answer that devices get, problems first', () => {
  const addresses = ['192.168.1.5'];
  const groups = groupByVisibility([
    name('photos.local', { summary: 'Ready', addresses }),
    name('hearth.local', { summary: 'Ready', addresses }),
    name('new.local'),
    name('unplugged.local', { summary: 'Ready' }),
    name('stale.local', { reason: 'BackendUnavailable', addresses }),
    name('tv.local', {
      reason: 'NameConflict',
      messageCoded: { code: 'DeviceWithAddress', params: { address: '192.168.1.9' } },
    }),
  ]);
  expect(groups).toEqual([
    { state: 'taken', addresses: ['192.168.1.9'], hosts: ['tv.local'] },
    { state: 'unannounced', addresses: [], hosts: ['stale.local'] },
    { state: 'offline', addresses: [], hosts: ['unplugged.local'] },
    { state: 'pending', addresses: [], hosts: ['new.local'] },
    { state: 'found', addresses, hosts: ['hearth.local', 'photos.local'] },
  ]);
});
