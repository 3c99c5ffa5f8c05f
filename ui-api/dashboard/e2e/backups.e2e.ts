/** Setting up backups, saving their key, and getting things back. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { expectAccessible, expectToFit } from './accessibility';
import { expect, heading, newDevice, PHONE, test, tile } from './browser';
import { webApp } from './server';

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
  await expect(page.getByRole('region', { name: 'Backups' })).toContainText('Nothing is backed up.');
  await follow(page, 'Set up backups');
  const sheet = page.getByRole('dialog');
  await expect(page.getByRole('radio', { name: /^Backup, Portable/ })).toBeChecked();
  await page.getByRole('radio', { name: /^Erase .*sdb/ }).check();
  await page.getByLabel('serial number of /dev/sdb').fill('91AA');
  await press(page, 'Erase and use for backups');
  await expect(sheet.getByText(/does not end in/)).toHaveCount(1);
  await expectAccessible(page);
  await page.getByRole('radio', { name: /^Erase .*sdc/ }).check();
  await press(page, 'Erase and use for backups');
  await expect(sheet).toContainText('Print this key');
  await page.reload();
  await expect(sheet).toContainText('Print this key');
  await page.emulateMedia({ media: 'print' });
  await expect(page.getByRole('main')).toBeHidden();
  await expect(page.getByRole('code')).toBeInViewport();
  await page.emulateMedia({ media: null });
  await expectAccessible(page);

  const key = (await page.getByRole('code').textContent()) ?? '';
  await press(page, 'I have saved it');
  await expect(page.getByText(key)).toHaveCount(0);
  const groups = page.getByLabel('Last two groups of the key');
  await groups.fill('not it');
  await press(page, 'Confirm the key');
  await expect(groups).toHaveAttribute('aria-invalid');
  await groups.fill(key.split('-').slice(-2).join('-'));
  await press(page, 'Confirm the key');
  await expect(sheet).toContainText('The first backup is complete');
  const ntfy = createServer((_, response) => response.end()).unref();
  await once(ntfy.listen(0, '127.0.0.1'), 'listening');
  await page.getByLabel('Address of the topic').fill(`http://127.0.0.1:${(ntfy.address() as AddressInfo).port}/family`);
  await press(page, 'Save and send a test');
  await expect(sheet).toContainText('Sent. Check that it has arrived.');
  await press(page, 'Done');
  await expect(heading(page)).toHaveText('Last backup just now.');
  await expect(page.getByText('Hearth has one way to reach people.')).toBeVisible();
});

test('a folder beside the data warns before it becomes a place', async ({ ownHome }) => {
  const { page } = await ownHome();
  await follow(page, 'Set up backups');
  await page.getByRole('radio', { name: 'Folder', exact: true }).check();
  await page.getByLabel('Folder on the server').fill('/srv/backups');
  await press(page, 'Test and back up');
  await expect(page.getByRole('dialog')).toContainText('lost together with their backups');
  await page.getByLabel('Back up there anyway').check();
  await press(page, 'Test and back up');
  await expect(page.getByRole('dialog')).toContainText('Print this key');
});

test('an unreachable server names its cause, and is corrected', { tag: '@long' }, async ({ ownHome }) => {
  const { page } = await ownHome();
  await page.setViewportSize(PHONE);
  await follow(page, 'Set up backups');
  await page.getByRole('radio', { name: 'Other computer' }).check();
  await page.getByLabel('Server', { exact: true }).fill('unreachable.example');
  await page.getByLabel('User name').fill('anna');
  await press(page, 'Test and back up');
  const notice = page
    .getByRole('dialog')
    .getByRole('listitem')
    .filter({ hasText: 'Hearth cannot back up to unreachable.example' });
  await expect(notice).toContainText('cannot be reached');
  await expectToFit(page);

  await notice.getByRole('button', { name: 'Change the place' }).click();
  await page.getByLabel('Server', { exact: true }).fill('nas.example');
  await page.getByLabel('Password').fill('a secret');
  await press(page, 'Test and save');
  await press(page, 'Finish later');
  await follow(page, 'Save the key');
  await expect(heading(page)).toContainText('Print this key');
});

test('an app comes back as a copy and in its place', async ({ ownHome }) => {
  const { page, server } = await ownHome(NOTES);
  await server.apply(JSON.stringify(USB));
  await expect(page.getByRole('region', { name: 'Backups' })).toContainText('Last backup');
  await page.goto('/apps/household/notes');
  await follow(page, 'See its backups');
  await press(page, 'Restore Notes');
  await page.getByRole('radio', { name: 'As a copy' }).check();
  await expectAccessible(page);
  await press(page, 'Make the copy');
  await expect(page.getByRole('heading', { name: 'Restored a copy of Notes' })).toBeVisible();

  await follow(page, 'Restore');
  await press(page, 'Restore Notes');
  await expect(page.getByRole('dialog')).toContainText('stays on the server for 7 days');
  await page.getByRole('dialog').getByRole('button', { name: 'Restore Notes' }).click();
  await expect(page.getByRole('heading', { name: 'Restored Notes' })).toBeVisible();
  await page.goto('/');
  await expect(tile(page, 'Notes copy')).toContainText('Working');
});

test('the first run looks for backups only with the setup code', async ({ browser, server }) => {
  const page = await (await newDevice(browser, server.url)).newPage();
  await page.goto('/');
  await press(page, 'Restore from a backup');
  await page.getByLabel('Setup code').fill('a guess');
  await press(page, 'Continue');
  await expect(page.getByLabel('Setup code')).toHaveAttribute('aria-invalid');
  await page.getByLabel('Setup code').fill(readFileSync(join(server.dataDir, 'setup-code'), 'utf8'));
  await press(page, 'Continue');
  await page.getByRole('radio', { name: 'Backup server' }).check();
  await page.getByLabel('Address').fill('https://unreachable.example/family');
  await page.getByLabel('Key of the backups').fill('any key');
  await press(page, 'Find my backups');
  await expect(page.getByText('Hearth cannot open this place')).toBeVisible();
  await expectAccessible(page);
  await page.context().close();
});

test('space is offered to a friend, and its code becomes a place', async ({ ownHome }) => {
  const { page, server } = await ownHome();
  const submit = (name: string) => page.getByRole('dialog').getByRole('button', { name, exact: true }).click();
  await page.setViewportSize(PHONE);
  await page.goto('/backups');
  await press(page, 'Offer space');
  await page.getByLabel('For whom').fill('Zoë’s parents');
  const address = page.getByLabel('Name or address of your home');
  await address.fill('https://family.example.org');
  await submit('Offer space');
  await expect(address).toHaveAttribute('aria-invalid');
  await address.fill('Family.example.org');
  await submit('Offer space');
  const card = page.getByRole('region', { name: 'Zoë’s parents' });
  await expect(card).toContainText('In your router, forward TCP port 8430');
  await press(page, 'Show the code');
  await submit('Make a new code');
  const code = (await page.getByRole('code').textContent()) ?? '';
  await expectToFit(page);
  await page.keyboard.press('Escape');
  await expectAccessible(page);

  await press(page, 'Set up backups');
  await page.getByRole('radio', { name: 'Friend' }).check();
  await page.getByLabel('Code from your friend').fill(code.slice(0, -5));
  await press(page, 'Test and back up');
  await expect(page.getByRole('alert')).toContainText('Paste the whole code');
  await expectToFit(page);
  await page.getByLabel('Code from your friend').fill(code);
  await press(page, 'Test and back up');
  await press(page, 'Finish later');
  await expect(heading(page)).toContainText('Last backup');

  await press(page, 'Undo deletions');
  await page
    .getByLabel('Return to the start of this day')
    .fill(new Date(Date.now() - 2 * 86_400_000).toLocaleDateString('sv'));
  await submit('Return to that day');
  await expect(card).toContainText('It was returned to');
  await press(page, 'Remove');
  await submit('Remove');
  await expect(card).toBeHidden();
  const offer = () => server.cli('backup', 'offer', 'ben', '--quota', '1T', '--address', '203.0.113.5');
  expect(await offer()).toMatch(/^hearth1,203.0.113.5:8430,.*,end/);
  await expect(offer()).rejects.toThrow('has a code already');
});
