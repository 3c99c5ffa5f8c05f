/** A second machine, from adding it to removing it. A simulated one connects at once. */
import type { Page } from '@playwright/test';
import { expectAccessible, expectToFit } from './accessibility';
import { expect, heading, PHONE, test, tile } from './browser';
import { type Server, webApp } from './server';

const NOTES = { manifests: webApp('notes'), ready: ['notes'] };

const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();
const row = (page: Page, name: string) =>
  page.locator('.machine-list > li').filter({ has: page.getByRole('heading', { name, exact: true }) });

function setAttic(server: Server, connection: 'Invited' | 'Connected' | 'Disconnected'): Promise<void> {
  const metadata = { name: 'attic', annotations: { 'hearth.dev/fake-connection': connection } };
  return server.apply(JSON.stringify({ apiVersion: 'hearth.dev/v1', kind: 'Machine', metadata, spec: {} }));
}

test('an app moves to a new machine, and is not known while that is away', async ({ ownHome }) => {
  const { page, server } = await ownHome(NOTES);
  const sheet = page.getByRole('dialog');
  await page.getByRole('link', { name: 'Settings', exact: true }).click();
  await page.getByRole('link', { name: 'Add a machine' }).click();
  await sheet.getByLabel('Name').fill('Attic');
  await press(page, 'Show the steps');
  await expect(sheet).toContainText('The machine attic is connected');
  await setAttic(server, 'Invited');
  await expect(sheet).toContainText('sudo hearth agent join ');
  await setAttic(server, 'Connected');
  await press(page, 'Done');

  await row(page, 'main').getByRole('link', { name: 'Notes' }).click();
  await press(page, 'Move');
  await press(page, 'Move to attic');
  await page.getByRole('link', { name: 'attic', exact: true }).click();
  await expect(row(page, 'attic').getByRole('link', { name: 'Notes' })).toBeVisible();
  await expect(page.locator('.move-list')).toBeHidden();

  await setAttic(server, 'Disconnected');
  await expect(heading(page)).toHaveText('There is no answer from attic.');
  await page.setViewportSize(PHONE);
  await expectToFit(page);
  await expectAccessible(page);
  await page.getByRole('link', { name: 'Home', exact: true }).click();
  await expect(tile(page, 'Notes')).toContainText('Not known since');
});

test('the app of a lost machine is restored, and the machine removed', { tag: '@long' }, async ({ ownHome }) => {
  const { page, server } = await ownHome();
  const sheet = page.getByRole('dialog');
  await setAttic(server, 'Connected');
  await server.apply(webApp('notes').replace('"spec":{', '"spec":{"node":"attic",'));
  await server.cli('wait', 'app/notes');
  const disk = { uuid: '3f1c9a52-7b0e-4d6a-9c41-58e2d07a6b13' };
  const target = { kind: 'BackupTarget', metadata: { name: 'usb' }, spec: { disk } };
  await server.apply(JSON.stringify({ apiVersion: 'hearth.dev/v1', ...target }));
  await expect(page.getByRole('region', { name: 'Backups' })).toContainText('Last backup');

  await setAttic(server, 'Disconnected');
  await page.getByRole('link', { name: 'The machine attic does not answer' }).click();
  await expect(heading(page)).toContainText('Notes has been out of reach since');
  await page.getByRole('link', { name: 'Machines', exact: true }).click();
  await press(page, 'Remove');
  await expect(sheet.getByRole('button', { name: 'Remove attic' })).toBeDisabled();
  await press(page, 'Keep it');
  await press(page, 'Restore its apps elsewhere');
  await expect(sheet).toContainText('NotesBackup of');
  await press(page, 'Restore on main');
  await expect(row(page, 'main').getByRole('link', { name: 'Notes', exact: true })).toBeVisible();

  await setAttic(server, 'Connected');
  await press(page, 'Keep or delete it');
  await press(page, 'Delete the old data');
  await expect(page.locator('.move-list')).toBeHidden();
  await press(page, 'Remove');
  await press(page, 'Remove attic');
  await expect(heading(page)).toHaveText('Your home has one machine.');
});

test('a further machine gets a disk, a folder, an app and replicas', { tag: '@long' }, async ({ ownHome }) => {
  const { page, server } = await ownHome();
  const sheet = page.getByRole('dialog');
  const specOf = async (object: string) => JSON.parse(await server.cli('get', object, '-o', 'json')).spec;
  const plan = async (name: string, machine: string, more = '') => {
    await page.goto('/store');
    await page
      .getByLabel('Compose file')
      .fill(`services: { ${name}: { image: "example/${name}:1", expose: [80]${more} } }`);
    await press(page, 'See what it needs');
    await expect(sheet.getByLabel('Machine')).toHaveValue('main');
    await expect(sheet.getByLabel('Keep its data on')).toBeHidden();
    await sheet.getByLabel('Machine').selectOption(machine);
  };
  await setAttic(server, 'Connected');
  await page.goto('/disks');
  await page.getByRole('link', { name: 'attic' }).click();
  await press(page, 'Add a folder on its system disk');
  await sheet.getByLabel('Name').fill('Recordings');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('heading', { name: 'Recordings' })).toBeVisible();
  await press(page, 'Use with its files');
  await sheet.getByLabel('Name of the disk').fill('tank');
  await press(page, 'Add the disk');
  await expect(page.getByRole('button', { name: 'Eject' })).toBeVisible();

  await plan('diary', 'attic', ', volumes: ["./data:/data"]');
  await sheet.getByLabel('Keep its data on').selectOption('tank');
  await press(page, 'Install Diary');
  await expect(tile(page, 'Diary')).toContainText('Working');
  expect(await specOf('app/diary')).toMatchObject({ node: 'attic', storage: 'tank' });

  await plan('club', 'Any');
  await press(page, 'Install Club');
  await expect(tile(page, 'Club')).toContainText('Working');
  await page.goto('/apps/household/club');
  await press(page, 'Change Replicas');
  await sheet.getByLabel('Replicas').fill('3');
  await press(page, 'Save');
  await expect(page.getByText('3 of 3 working')).toBeVisible();
});
