import { expect, test } from 'vitest';
import { isFailedUpdate, sinceInstallation } from './installation';

test('changes begin with the last installation', () => {
  const verbs = (list: string) =>
    sinceInstallation(list.split(' ').map((verb) => ({ verb })))
      .map(({ verb }) => verb)
      .join(' ');
  expect(verbs('update create delete update create')).toBe('update create');
  expect(verbs('update restore delete create')).toBe('update restore');
  expect(verbs('update update')).toBe('update update');
});

test('only failed updates of this installation are listed', () => {
  const isListed = (uid: string, reason: string, day: number) =>
    isFailedUpdate(
      { involvedObject: { kind: 'App', name: 'notes', uid }, reason, lastTimestamp: `2027-01-0${day}T00:00:00Z` },
      'own',
      '2027-01-02T00:00:00Z',
    );
  expect(isListed('own', 'UpdateRolledBack', 3)).toBe(true);
  expect(isListed('own', 'UpdateAborted', 3)).toBe(true);
  expect(isListed('own', 'Updated', 3)).toBe(false);
  expect(isListed('own', 'UpdateRolledBack', 1)).toBe(false);
  expect(isListed('other', 'UpdateRolledBack', 3)).toBe(false);
});
