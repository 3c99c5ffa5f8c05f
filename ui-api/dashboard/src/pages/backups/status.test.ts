import { expect, test } from 'vitest';
import type { Backup, BackupTarget } from '../../api/resources';
import { freshest, leftOutOf, runProgress, targetMark, targetSentence } from './status';

/** A Wednesday. */
const now = new Date(2026, 2, 4, 12);
const hoursAgo = (hours: number) => new Date(now.getTime() - hours * 3_600_000).toISOString();
const record = (hours: number, failure?: string) => ({ backup: 'usb-1', time: hoursAgo(hours), failure });
const nameOf = (item: string) => (item === 'app/immich' ? 'Immich' : item);
const target = (status: object, spec = {}) => ({ metadata: { name: 'usb' }, spec, status }) as BackupTarget;
const backup = (status: object) => ({ spec: {}, status }) as Backup;
const tested = (result: string, hours: number) => ({ item: 'app/immich', result, time: hoursAgo(hours) });

test.each([
  [{}, 'No complete backup yet.'],
  [{ lastAttempt: record(1, 'the disk is full') }, 'No complete backup yet.'],
  [{ lastSuccess: record(24 * 9), lastAttempt: record(1, 'the disk is full') }, 'Last backup 9 days ago.'],
  [
    { lastSuccess: record(3), lastRestoreTest: tested('Started', 72) },
    'Last backup 3 hours ago. Immich was restored and started on Sunday.',
  ],
  [
    { lastSuccess: record(0), lastRestoreTest: tested('NotStarted', 24) },
    'Last backup just now. Immich was restored, not started, yesterday.',
  ],
  [
    { lastSuccess: record(30), lastRestoreTest: tested('Failed', 240) },
    'Last backup 30 hours ago. The restore test failed on 22 February 2026.',
  ],
])('%j reads "%s"', (status, sentence) => {
  expect(targetSentence(target(status), nameOf, now)).toBe(sentence);
});

test.each([
  [{}, {}, 'ready'],
  [{ lastAttempt: record(1, 'the disk is full') }, {}, 'flaw'],
  [{ lastRestoreTest: tested('Failed', 1) }, {}, 'flaw'],
  [{ summary: 'NeedsYou' }, {}, 'flaw'],
  [{}, { suspend: true }, 'paused'],
  [{ lastSuccess: undefined }, {}, 'wait'],
])('a target with %j and %j has the mark %s', (status, spec, mark) => {
  expect(targetMark(target({ summary: 'Ready', lastSuccess: record(3), ...status }, spec))).toBe(mark);
});

test('only complete backups count for the freshest target', () => {
  const [failed, old, recent] = [
    { lastAttempt: record(0, 'no') },
    { lastSuccess: record(9) },
    { lastSuccess: record(2) },
  ];
  expect(freshest([target(failed)])).toBeUndefined();
  expect(freshest([failed, old, recent].map((status) => target(status)))?.status).toBe(recent);
});

test('progress names the current item and counts failed ones as done', () => {
  const items = [
    { item: 'home', phase: 'Failed' },
    { item: 'app/immich', phase: 'Uploading' },
  ];
  const progress = { unit: 'Bytes', done: 1e9, of: 2e9 };
  expect(runProgress(backup({ phase: 'Running', items, progress }), nameOf)).toEqual({
    text: '2 of 2: Immich, 1\u00a0GB of 2\u00a0GB',
    done: 0.75,
  });
  expect(runProgress(backup({}), nameOf).done).toBe(0);
});

test('what was left out of an item is named with it', () => {
  const status = {
    leftOut: ['folder/a: its disk is missing'],
    items: [{ item: 'app/immich', leftOut: ['x: unreadable'] }],
  };
  expect(leftOutOf(backup(status), nameOf)).toEqual(['folder/a: its disk is missing', 'Immich: x: unreadable']);
});
