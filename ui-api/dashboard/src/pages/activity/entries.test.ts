import { expect, test } from 'vitest';
import type { Difference, HomeChange } from '../../api/history';
import { t } from '../../texts/texts';
import { entriesOfProblem, entryOfChange, nameKey } from './entries';

const names = new Map([
  ['anna', 'Anna Müller'],
  [nameKey({ kind: 'BackupTarget', name: 'usb' }), 'Blue drive'],
  [nameKey({ kind: 'ShareLink', name: 'known' }), 'map.pdf'],
]);
const at = '2026-03-01T12:00:00Z';

function toDifference(text: string) {
  const [field, desired = 'true'] = text.split('=');
  return { field, desired } as Difference;
}

test.each([
  ['create', 'Restore', 'restore-6535f', 'started a restore'],
  ['create', 'Restore', 'restore-6535f', 'started restoring Jellyfin', 'spec.item=app/jellyfin'],
  ['create', 'Restore', 'restore-6535f', 'started restoring the folder Photos', 'spec.item=folder/photos'],
  ['create', 'Restore', 'restore-6535f', 'started a restore', 'spec.item=home'],
  ['create', 'ShareLink', 'new', 'added the share link for sea.jpg', 'spec.share=photos spec.path=2024/sea.jpg'],
  ['create', 'ShareLink', 'new', 'added the share link for Photos', 'spec.share=photos spec.path='],
  ['delete', 'ShareLink', 'known', 'removed the share link for map.pdf'],
  ['delete', 'ShareLink', 'old', 'removed a share link'],
  ['create', 'Erasure', 'tank', 'requested a disk erase'],
  ['delete', 'Secret', 'diary-registry', 'removed the stored credentials diary-registry'],
  ['create', 'App', 'jellyfin', 'installed Jellyfin'],
  ['update', 'Disk', 'tank', 'ejected the disk tank', 'spec.ejected'],
  ['update', 'BackupTarget', 'usb', 'changed “Schedule” for the backup target Blue drive', 'spec.schedule'],
  ['update', 'User', 'anna', 'changed “Language” and “Role”', 'spec.language spec.role'],
  ['create', 'BackupTarget', 'nas', 'added the backup target nas'],
  ['delete', 'NotificationChannel', 'phone', 'removed the notification channel phone'],
  ['delete', 'Shortcut', 'printer-3fa9c1', 'removed the shortcut printer'],
  ['delete', 'MdnsName', 'photos', `removed photos (${t.details.status.kinds.MdnsName})`],
])('%s of %s %s is a sentence', (verb, kind, name, expected, fields = '') => {
  const change: HomeChange = {
    object: { kind, name },
    verb,
    at,
    actor: 'anna',
    source: 'api',
    generation: 1,
    resourceVersion: '1',
    differences: fields ? fields.split(' ').map(toDifference) : [],
  };
  expect(entryOfChange(change, [], names).sentence).toBe(`Anna Müller ${expected}`);
});

test('a problem has a beginning and an end, and names nothing twice', () => {
  const affects = ['Folder', 'Share'].map((kind) => ({ kind, name: 'photos' }));
  const problem = { name: 'a', title: 'The disk safe is missing', affects, since: at };
  const [end, beginning] = entriesOfProblem({ ...problem, resolvedAt: '2026-03-01T12:05:00Z' }, [], names);
  expect(end?.sentence).toMatch(/^Resolved after 5\sminutes: The disk safe is missing$/);
  expect(beginning).toMatchObject({ at, sentence: problem.title, note: t.happened.affected('Photos') });
});
