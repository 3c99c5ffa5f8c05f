/** Adding another NAS, on the simulated machine: it finds Attic NAS, which refuses guests and the password "wrong". */
import { expectAccessible } from './accessibility';
import { expect, test } from './browser';
import { serverText, t } from './texts';

test('a NAS is found, its share becomes a disk, and its films a folder', { tag: '@long' }, async ({ ownHome }) => {
  const { page } = await ownHome();
  const sheet = page.getByRole('dialog');
  const press = (name: string) => page.getByRole('button', { name, exact: true }).last().click();
  const password = sheet.getByLabel(t.nas.password);
  await page.goto('/disks');
  await press(t.nas.title);
  await sheet.getByRole('button', { name: /Attic NAS/ }).click();
  await expect(sheet.getByLabel(t.nas.server)).toHaveValue('attic.local');
  await press(t.nas.next);
  await expect(sheet).toContainText(serverText('NasListNeedsAccount'), { ignoreCase: true });
  await sheet.getByLabel(t.nas.user).fill('anna');
  await password.fill('wrong');
  await press(t.nas.next);
  await expect(sheet).toContainText(serverText('NasListRefusesAccount'), { ignoreCase: true });
  await expectAccessible(page);
  await password.fill(' a, "long" one ');
  await press(t.nas.next);
  await sheet.getByLabel(t.nas.share('attic.local')).selectOption('Films');
  await sheet.getByLabel(t.storage.name).fill('Attic');
  await press(t.nas.add);

  await expect(sheet).toContainText(t.nas.connected('attic'));
  await sheet.getByRole('textbox').fill('Old films');
  await sheet.getByLabel(t.storage.folder.contents).selectOption({ index: 1 });
  await expectAccessible(page);
  await sheet.locator('button[type=submit]').click();
  await expect(sheet).toContainText(t.nas.folderAdded('Old films'));
  await press(t.nas.done);

  const row = page.getByRole('listitem').filter({ hasText: 'smb://attic.local/Films' });
  for (const [typed, expected] of [
    ['wrong', /rejected the username or password/],
    ['right', /free of/],
  ] as const) {
    await press(t.nas.changePassword);
    await password.fill(typed);
    await press(t.nas.savePassword);
    await expect(row).toContainText(expected);
  }
});

test('write access to a NAS folder asks whether to back it up', { tag: '@long' }, async ({ ownHome }) => {
  const { page, server } = await ownHome();
  await server.cli('disk', 'add', 'attic', 'nfs://attic.local/volume1/video');
  await page.goto('/backups');
  const object = (kind: string, spec: object) =>
    server.apply(JSON.stringify({ apiVersion: 'hearth.dev/v1', kind, metadata: { name: 'films' }, spec }));
  await object('Folder', { path: '/mnt/hearth-disks/attic/Films' });
  await object('App', {
    compose: 'services: { web: { image: registry.home/web:1 } }',
    permissions: { folders: [{ folder: 'films', path: '/films', access: 'Write' }] },
  });
  const sheet = page.getByRole('dialog');
  await expect(sheet).toContainText(t.safety.onNas.question);
  await expectAccessible(page);
  await sheet.getByRole('button', { name: t.safety.onNas.leaveOut }).click();
  await expect(sheet).toBeHidden();
  expect(await server.cli('get', 'folder/films', '-o', 'yaml')).toContain('backUp: false');
});
