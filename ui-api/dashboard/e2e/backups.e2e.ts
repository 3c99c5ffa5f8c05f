/** Setting up backups, saving their key, and getting things back. */
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { expectAccessible, expectToFit } from './accessibility';
import { expect, heading, newDevice, PHONE, test, tile } from './browser';
import { webApp } from './server';
import { defined, firstClause, t } from './texts';

const NOTES = { manifests: webApp('notes'), ready: ['notes'] };
const USB = {
  apiVersion: 'hearth.dev/v1',
  kind: 'BackupTarget',
  metadata: { name: 'usb' },
  spec: { disk: { uuid: '3f1c9a52-7b0e-4d6a-9c41-58e2d07a6b13' } },
};

const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();
const follow = (page: Page, name: string) => page.getByRole('main').getByRole('link', { name, exact: true }).click();

test('a blank drive gets a backup in one sheet, with its key and a test message', async ({ ownHome }) => {
  const { page } = await ownHome(NOTES);
  await expect(page.getByRole('region', { name: t.backups.title })).toContainText(t.backups.nothing);
  await follow(page, t.backups.setUp);
  const sheet = page.getByRole('dialog');
  await expect(page.getByRole('radio', { name: /^Backup, Portable/ })).toBeChecked();
  await page.getByRole('radio', { name: /^Erase .*sdb/ }).check();
  await page.getByLabel(t.storage.erase.serialEnd('/dev/sdb')).fill('91AA');
  await press(page, t.drives.eraseForBackups);
  await expect(sheet.getByText(/does not end in/)).toHaveCount(1);
  await expectAccessible(page);
  await page.getByRole('radio', { name: /^Erase .*sdc/ }).check();
  await press(page, t.drives.eraseForBackups);
  await expect(sheet).toContainText(t.backups.key.sentence);
  await page.reload();
  await expect(sheet).toContainText(t.backups.key.sentence);
  await page.emulateMedia({ media: 'print' });
  await expect(page.getByRole('main')).toBeHidden();
  await expect(page.getByRole('code')).toBeInViewport();
  await page.emulateMedia({ media: null });
  await expectAccessible(page);

  const key = (await page.getByRole('code').textContent()) ?? '';
  await press(page, t.backups.key.saved);
  await expect(page.getByText(key)).toHaveCount(0);
  const groups = page.getByLabel(t.backups.key.lastGroups);
  await groups.fill('not it');
  await press(page, t.backups.key.confirm);
  await expect(groups).toHaveAttribute('aria-invalid');
  await groups.fill(key.split('-').slice(-2).join('-'));
  await press(page, t.backups.key.confirm);
  await expect(sheet).toContainText(t.drives.setUp.complete);
  const ntfy = createServer((_, response) => response.end()).unref();
  await once(ntfy.listen(0, '127.0.0.1'), 'listening');
  await page
    .getByLabel(t.notifications.form.urls.ntfy.label)
    .fill(`http://127.0.0.1:${(ntfy.address() as AddressInfo).port}/family`);
  await press(page, t.drives.setUp.saveAndTest);
  await expect(sheet).toContainText(t.notifications.tested);
  await press(page, t.drives.setUp.done);
  await expect(heading(page)).toHaveText(t.backups.last(t.shell.justNow));
  await expect(page.getByText(t.notifications.lineSome(1))).toBeVisible();
});

test('a folder beside the data warns before it becomes a place', async ({ ownHome }) => {
  const { page } = await ownHome();
  await follow(page, t.backups.setUp);
  await page.getByRole('radio', { name: t.backups.place.kinds.folder, exact: true }).check();
  await page.getByLabel(t.backups.place.folder).fill('/srv/backups');
  await press(page, t.backups.place.submit);
  await expect(page.getByRole('dialog')).toContainText(t.drives.lostTogether('').slice(0, -1));
  await page.getByLabel(t.drives.useAnyway).check();
  await press(page, t.backups.place.submit);
  await expect(page.getByRole('dialog')).toContainText(t.backups.key.sentence);
});

test('an unreachable server names its cause, and is corrected', { tag: '@long' }, async ({ ownHome }) => {
  const { page } = await ownHome();
  await page.setViewportSize(PHONE);
  await follow(page, t.backups.setUp);
  await page.getByRole('radio', { name: t.backups.place.kinds.sftp }).check();
  await page.getByLabel(t.backups.place.host, { exact: true }).fill('unreachable.example');
  await page.getByLabel(t.backups.place.user).fill('anna');
  await press(page, t.backups.place.submit);
  const notice = page
    .getByRole('dialog')
    .getByRole('listitem')
    .filter({ hasText: defined(t.reasons.BackupTargetUnavailable?.title?.('unreachable.example')) });
  await expect(notice).toContainText('is unreachable');
  await expectToFit(page);

  await notice.getByRole('button', { name: t.backups.target.changePlace }).click();
  await page.getByLabel(t.backups.place.host, { exact: true }).fill('nas.example');
  await page.getByLabel(t.backups.place.password).fill('a secret');
  await press(page, t.backups.place.save);
  await press(page, t.backups.steps.later);
  await follow(page, t.backups.target.saveKey);
  await expect(heading(page)).toContainText(t.backups.key.sentence);
});

test('an app comes back as a copy and in its place', async ({ ownHome }) => {
  const { page, server } = await ownHome(NOTES);
  await server.apply(JSON.stringify(USB));
  await expect(page.getByRole('region', { name: t.backups.title })).toContainText('Last backup');
  await page.goto('/apps/household/notes');
  await follow(page, t.backups.seeOfApp);
  await press(page, t.backups.restore.action('Notes'));
  await page.getByRole('radio', { name: t.backups.restore.ways.beside }).check();
  await expectAccessible(page);
  await press(page, defined(t.backups.restore.actions.beside));
  await expect(page.getByRole('heading', { name: t.backups.run.restored('a copy of Notes') })).toBeVisible();

  await follow(page, t.backups.target.restore);
  await press(page, t.backups.restore.action('Notes'));
  await expect(page.getByRole('dialog')).toContainText(defined(t.backups.restore.consequences.inPlace[2]));
  await expect(page.getByRole('dialog')).not.toContainText(/is removed|added since .* kept/);
  await page
    .getByRole('dialog')
    .getByRole('button', { name: t.backups.restore.action('Notes') })
    .click();
  await expect(page.getByRole('heading', { name: t.backups.run.restored('Notes') })).toBeVisible();
  await page.goto('/');
  await expect(tile(page, 'Notes copy')).toContainText(t.app.states.ready.short);
});

test('a folder’s restore shows its space and its kept files', { tag: '@long' }, async ({ ownHome, newUser }) => {
  const { page, server } = await ownHome();
  await newUser(server, 'ben');
  const upload = async (text: string) => {
    const file = test.info().outputPath('letter.txt');
    writeFileSync(file, text);
    await server.cli('files', 'upload', file, 'ben');
  };
  await expect(() => upload('saved')).toPass();
  await server.apply(JSON.stringify(USB));
  await expect(page.getByRole('region', { name: t.backups.title })).toContainText('Last backup');
  await server.cli('files', 'delete', 'ben/letter.txt', '--permanently');
  await upload('changed');

  await page.goto('/backups');
  await follow(page, t.backups.target.restore);
  const [sheet, space] = [page.getByRole('dialog'), t.backups.restore.space];
  const open = () =>
    page.getByRole('button', { name: new RegExp(`^${t.backups.restore.action('.*ben')}`, 'i') }).click();
  await open();
  await expect(sheet).toContainText(new RegExp(space.fits(space.systemDisk, '4.*', '.+')));
  await page.keyboard.press('Escape');
  // The simulated system disk can't be filled from outside.
  await page.route('**/restore-space', async (route) => {
    const { items } = await (await route.fetch()).json();
    await route.fulfill({ json: { items: [{ ...items[0], freeBytes: 0 }] } });
  });
  await open();
  await expect(sheet).toContainText(new RegExp(space.short(space.systemDisk, '4.*', '0.*')));
  await expectAccessible(page);

  await sheet.locator('button[type=submit]').click();
  const kept = page.getByText(new RegExp(t.restores.keptFiles.size(1, '7.*')));
  await expect(kept).toBeVisible();
  await press(page, t.restores.keptFiles.discard);
  await press(page, t.app.deleteData.action);
  await expect.poll(() => server.cli('files', 'list', 'ben')).not.toContain('before-restore');
  await expect(kept).toHaveCount(0);
  expect(await server.cli('files', 'list', 'ben')).toContain('letter.txt');
});

test('a restore in place shows the package’s restore notes', { tag: '@long' }, async ({ ownHome }) => {
  const { page, server } = await ownHome(NOTES);
  await server.cli('install', 'radicale', '--yes');
  await server.apply(JSON.stringify(USB));
  await expect(page.getByRole('region', { name: t.backups.title })).toContainText('Last backup');
  const [note] = JSON.parse(await server.cli('get', 'package/radicale', '-o', 'json')).spec.restoreNotes;
  await page.goto('/apps/household/radicale');
  await follow(page, t.backups.seeOfApp);
  await press(page, t.backups.restore.action('Radicale'));
  await expect(page.getByRole('dialog')).toContainText(note);
  await page.getByRole('radio', { name: t.backups.restore.ways.beside }).check();
  await expect(page.getByRole('dialog')).not.toContainText(note);
});

test('years of backups are listed by month', { tag: '@long' }, async ({ ownHome }) => {
  const { page, server } = await ownHome(NOTES);
  await server.apply(JSON.stringify(USB));
  await expect(page.getByRole('region', { name: t.backups.title })).toContainText('Last backup');
  await page.route('**/backup-targets/usb/backups', async (route) => {
    const { items } = await (await route.fetch()).json();
    const nights = Array.from({ length: 5 * 365 }, (_, night) => ({
      ...items[0],
      name: `night-${night}`,
      time: new Date(Date.UTC(2020, 11, 31 - night, 12)).toISOString(),
    }));
    await route.fulfill({ json: { items: [...items, ...nights] } });
  });
  await page.setViewportSize(PHONE);
  await page.goto('/backups');
  await follow(page, t.backups.target.restore);
  const month = page.locator('details', { has: page.getByText('February 2017', { exact: true }) });
  await expect(month.locator('details')).toHaveCount(0);
  await month.locator('summary').click();
  await expect(month.locator('details')).toHaveCount(28);
  await month.getByText('14 February 2017').click();
  await expect(month.getByRole('button', { name: t.backups.restore.action('Notes') })).toBeVisible();
  await expectToFit(page);
});

test('the first run looks for backups only with the setup code', async ({ browser, server }) => {
  const page = await (await newDevice(browser, server.url)).newPage();
  await page.goto('/');
  await press(page, t.backups.firstRun.title);
  await page.getByLabel(t.signIn.setup.code).fill('a guess');
  await press(page, t.backups.firstRun.next);
  await expect(page.getByLabel(t.signIn.setup.code)).toHaveAttribute('aria-invalid');
  await page.getByLabel(t.signIn.setup.code).fill(readFileSync(join(server.dataDir, 'setup-code'), 'utf8'));
  await press(page, t.backups.firstRun.next);
  await page.getByRole('radio', { name: t.backups.place.kinds.rest }).check();
  await page.getByLabel(t.backups.place.url).fill('https://unreachable.example/family');
  await page.getByLabel(t.backups.firstRun.key).fill('any key');
  await press(page, t.backups.firstRun.find);
  await expect(page.getByText(t.backups.firstRun.unreachable)).toBeVisible();
  await expectAccessible(page);
  await page.context().close();
});

test('space is offered to a friend, and its code becomes a place', async ({ ownHome }) => {
  const { page, server } = await ownHome();
  const submit = (name: string) => page.getByRole('dialog').getByRole('button', { name, exact: true }).click();
  await page.setViewportSize(PHONE);
  await page.goto('/backups');
  await press(page, t.friends.offer);
  await page.getByLabel(t.friends.name).fill('Zoë’s parents');
  const address = page.getByLabel(t.friends.address);
  await address.fill('https://family.example.org');
  await submit(t.friends.offer);
  await expect(address).toHaveAttribute('aria-invalid');
  await address.fill('Family.example.org');
  await submit(t.friends.offer);
  const card = page.getByRole('region', { name: 'Zoë’s parents' });
  await expect(card).toContainText('On your router, forward TCP port 8430');
  await press(page, t.friends.code.first);
  await submit(t.friends.code.make);
  const code = (await page.getByRole('code').textContent()) ?? '';
  await expectToFit(page);
  await page.keyboard.press('Escape');
  await expectAccessible(page);

  await press(page, t.backups.setUp);
  await page.getByRole('radio', { name: t.backups.place.kinds.friend }).check();
  await page.getByLabel(t.backups.place.code).fill(code.slice(0, -5));
  await press(page, t.backups.place.submit);
  await expect(page.getByRole('alert')).toContainText(firstClause(t.backups.place.incompleteCode));
  await expectToFit(page);
  await page.getByLabel(t.backups.place.code).fill(code);
  await press(page, t.backups.place.submit);
  await press(page, t.backups.steps.later);
  await expect(heading(page)).toContainText('Last backup');

  await press(page, t.friends.undo.open);
  await page.getByLabel(t.friends.undo.day).fill(new Date(Date.now() - 2 * 86_400_000).toLocaleDateString('sv'));
  await submit(t.friends.undo.submit);
  await expect(card).toContainText(firstClause(t.friends.undo.done('')));
  await press(page, t.friends.remove.open);
  await submit(t.friends.remove.open);
  await expect(card).toBeHidden();
  const offer = () => server.cli('backup', 'offer', 'ben', '--quota', '1T', '--address', '203.0.113.5');
  expect(await offer()).toMatch(/^hearth1,203.0.113.5:8430,.*,end/);
  await expect(offer()).rejects.toThrow('already has a code');
});
