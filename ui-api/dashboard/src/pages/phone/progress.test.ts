import { expect, test } from 'vitest';
import type { Line } from '../../api/line';
import type { RemoteAccess, RemoteDevice } from '../../api/resources';
import { findPhone, hasWayIn, listMissing, stepOf } from './progress';

const RELAY = { address: '203.0.113.5', publicKey: 'key' };

test.each([
  ['Direct', {}, {}, ['wireguard']],
  ['Direct', { wireguard: {} }, {}, []],
  [null, {}, {}, ['wireguard', 'relay']],
  ['Ipv6', { wireguard: {} }, {}, ['ipv6', 'relay']],
  ['Ipv6', { ipv6: {} }, {}, ['wireguard']],
  ['Ipv6', { ipv6: {}, wireguard: {} }, { ipv6: { isIpv4Unreachable: true } }, ['relay']],
  ['Relay', {}, {}, ['relay']],
  ['Relay', { relay: RELAY }, { relay: { address: RELAY.address } }, ['relay']],
  ['Ipv6', { relay: RELAY }, { relay: { address: RELAY.address, joinedKey: 'key' } }, ['wireguard']],
])('a line that proposes %s, with %j and %j, lacks %j', (proposed, spec, status, expected) => {
  expect(listMissing({ spec, status } as unknown as RemoteAccess, { proposed } as Line)).toEqual(expected);
});

test('the guide follows the latest usable device of its person', () => {
  const device = (namespace: string, day: number, status: object) =>
    ({
      metadata: { name: 'phone', namespace, creationTimestamp: `2026-01-0${day}T10:00:00Z` },
      status,
    }) as RemoteDevice;
  const seen = { state: 'Active', lastSeenAt: '2026-01-05T10:00:00Z' };
  const devices = [
    device('ben', 2, seen),
    device('ben', 1, { ...seen, openedFromOutsideAt: seen.lastSeenAt }),
    device('ben', 3, { state: 'Invalid' }),
    device('anna', 4, { state: 'Pairing' }),
  ];
  expect(['ben', 'anna', 'zoe'].map((name) => stepOf(findPhone(devices, name)))).toEqual(['outside', 'tunnel', 'app']);
  expect(stepOf(findPhone(devices.slice(1), 'ben'))).toBe('done');
});

test.each([
  [{}, false],
  [{ ipv6: { address: '2001:db8::5' } }, true],
  [{ publicAddress: '203.0.113.7', reason: 'ApprovalRequired' }, false],
  // Tailscale has this reason too.
  [{ publicAddress: '203.0.113.7', reason: 'RemoteAccessBlocked' }, true],
])('a name in the domain with %j is a way in: %s', (more, expected) => {
  const status = { publicKey: 'key', endpoint: 'hearth-remote.example.org:51820', ...more };
  expect(hasWayIn({ spec: { wireguard: {} }, status } as unknown as RemoteAccess)).toBe(expected);
});

test('a visit does not count once the home has moved', () => {
  const time = '2026-01-05T10:00:00Z';
  const status = { lastSeenAt: time, openedFromOutsideAt: time, messageCoded: { code: 'DeviceEndpointMoved' } };
  expect(stepOf({ status } as unknown as RemoteDevice)).toBe('outdated');
});
