import { expect, test } from 'vitest';
import { describeMessage, partName } from './parts';

test.each([
  ['pi-hole-pi-hole-0573f4', 'pi-hole', 'pi-hole'],
  ['adguard-home-adguard-home-12ab34', 'adguard-home', 'adguard-home'],
  ['immich-machine-learning-9c7214', 'immich', 'machine-learning'],
  ['immich-valkey', 'immich', 'valkey'],
  ['diary-facade', 'diary', 'facade'],
])('%s is named', (container, app, expected) => expect(partName(container, app)).toBe(expected));

test('a message names the part, not its container', () => {
  expect(describeMessage('Container notes-db: Waiting for the health check', 'notes')).toBe(
    'db: Waiting for the health check',
  );
});
