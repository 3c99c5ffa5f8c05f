import { expect, test } from 'vitest';
import type { App } from '../../../api/resources';
import type { Update } from '../../../api/updates';
import { dayAndTime } from '../../../lib/format';
import { t } from '../../../texts/texts';
import { canUndo, describeOffer, describeOutcome, hasOffer, updateProgress } from './status';

const NOW = new Date('2026-03-10T12:00:00Z');
const updateWith = (fields: Partial<Update>) =>
  ({ phase: 'Succeeded', trigger: 'Manual', fromVersion: '1', toVersion: '2', ...fields }) as Update;
const appIn = (phase: Update['phase'], state = 'Running') =>
  ({ metadata: {}, spec: { state }, status: { available: {}, update: updateWith({ phase }) } }) as App;

test.each<[Partial<Update>, string]>([
  [{}, 'Updated to version 2'],
  [{ toVersion: '1' }, 'Updated to a newer build'],
  [{ trigger: 'Rollback', fromRevision: 'a', toRevision: 'a' }, 'The newer version was skipped'],
  [{ phase: 'RolledBack' }, t.update.outcome.rolledBack('2')],
  [{ phase: 'Aborted', trigger: 'Rollback' }, t.update.outcome.notPutBack],
])('names the outcome of %o', (fields, title) => {
  expect(describeOutcome(updateWith(fields), NOW).title).toBe(title);
});

test('offers undo only while the copy is kept', () => {
  expect(canUndo(updateWith({ snapshot: 'a', undoUntil: '2026-03-11T00:00:00Z' }), NOW)).toBe(true);
  expect(canUndo(updateWith({ snapshot: 'a', undoUntil: '2026-03-10T00:00:00Z' }), NOW)).toBe(false);
  expect(canUndo(updateWith({ phase: 'RolledBack' }), NOW)).toBe(false);
});

test('offers no update while one is running', () => {
  expect([appIn('Pulling'), appIn('Succeeded')].map(hasOffer)).toEqual([false, true]);
});

test('shows no progress while a stopped app awaits its start', () => {
  expect(updateProgress(appIn('Starting', 'Stopped'))).toBeUndefined();
  expect(updateProgress(appIn('Snapshotting', 'Stopped'))?.short).toBe(t.update.phases.Snapshotting);
});

test('names the date of an update that waits for its minimum age', () => {
  const available = { awaitsMinimumAge: true, installAt: NOW.toISOString() };
  const app = { metadata: {}, spec: { updates: { policy: 'Auto' } }, status: { available } } as App;
  expect(describeOffer(app).detail).toContain(dayAndTime(NOW));
});

test('says when a starting update is rolled back', () => {
  const update = updateWith({ phase: 'Starting', deadline: NOW.toISOString() });
  const app = { metadata: {}, spec: {}, status: { update } } as App;
  expect(updateProgress(app)?.hint).toContain(dayAndTime(NOW));
  expect(updateProgress(appIn('Starting'))?.hint).toBe(t.update.continues);
});
