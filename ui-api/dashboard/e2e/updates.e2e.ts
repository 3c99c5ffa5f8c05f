/** Finding, installing and undoing updates. */
import { readFileSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { stringify } from 'yaml';
import { expectAccessible, expectAccessibleInBothSchemes, expectToFit } from './accessibility';
import { expect, heading, PHONE, test, tile } from './browser';
import { goTo } from './navigation';
import type { Server } from './server';

const LONG = { tag: '@long' };
const OUTDATED = readFileSync(new URL('../../../testbed/sample/outdated.yaml', import.meta.url), 'utf8');

/** With a health check, an update ends as soon as the check passes. */
const service = (image: string, ...volumes: string[]) => ({
  image,
  volumes,
  healthcheck: { test: ['CMD', 'check'], interval: '1s' },
});

function app(name: string, tag = 'latest', services = {}, spec = {}): string {
  const web = { ...service(`example/${name}:${tag}`, './data:/data', './photos:/photos'), expose: ['80'] };
  const compose = stringify({ services: { web, ...services } });
  const data = [{ path: './photos', class: 'Files' }];
  const object = { apiVersion: 'hearth.dev/v1', kind: 'App', metadata: { name } };
  return `---\n${JSON.stringify({ ...object, spec: { compose, mainService: 'web', data, ...spec } })}\n`;
}

function partsOf(page: Page) {
  const [main, sheet] = [page.getByRole('main'), page.getByRole('dialog')];
  const press = (name: string) => main.getByRole('button', { name }).first().click();
  return { main, sheet, press, confirm: (name: string) => sheet.getByRole('button', { name }).click() };
}

const load = async (server: Server, name: string) => JSON.parse(await server.cli('get', name, '-o', 'json'));

/** Pushes the tags again. */
const publish = (server: Server, ...names: string[]) =>
  server.editMachine(({ registry }) => {
    for (const name of names) registry.versions[`example/${name}:latest`] = 1;
  });

test('an update is found, installed in 2 clicks and undone', async ({ ownHome }) => {
  const { page, server } = await ownHome({ manifests: app('diary'), ready: ['diary'] });
  const { main, sheet, press, confirm } = partsOf(page);
  const { revision } = (await load(server, 'app/diary')).status;
  await publish(server, 'diary');
  await page.goto('/updates');
  await press('Check for updates');
  await expect(heading(page)).toHaveText('One update is available.');

  await page.getByRole('link', { name: 'Home', exact: true }).click();
  await tile(page, 'Diary').getByRole('button', { name: 'Update' }).click();
  await expect(sheet).toContainText(/Copied first.*data.*Left as it is.*photos/);
  await confirm('Update Diary');

  await goTo(page, 'Updates');
  await press('Undo update');
  await expect(sheet).toContainText('Everything it has saved in the folder “data” since then is replaced');
  await confirm('Put back Diary');
  await expect(main).toContainText('The newer version waits until you ask for it');
  expect((await load(server, 'app/diary')).status.revision).toBe(revision);
});

test('"Update all" leaves out an app that asks for more', LONG, async ({ ownHome }) => {
  const { page, server } = await ownHome({ manifests: OUTDATED, ready: ['vaultwarden', 'jellyfin'] });
  const { main, sheet, press, confirm } = partsOf(page);
  await page.setViewportSize(PHONE);
  await main.getByRole('link', { name: 'See the updates' }).click();
  await press('Update all');
  await expect(sheet).toContainText(/Jellyfin.*more permissions/);
  await expectAccessible(page);
  await confirm('Update one app');
  await expect(main).toContainText('Updated to version');
  await expectToFit(page);
  await expectAccessibleInBothSchemes(page);

  await press('Update Jellyfin');
  await sheet.getByRole('checkbox', { name: /Your films/ }).check();
  await expectAccessible(page);
  await confirm('Update Jellyfin');
  await expect(main.getByText('Updated to version')).toHaveCount(2);
  const { folders, devices } = (await load(server, 'app/jellyfin')).spec.permissions;
  expect([folders.length, devices]).toEqual([1, undefined]);
});

test('a failed update is explained and tried again', LONG, async ({ ownHome }) => {
  const machine = { behaviours: { 'example/diary:2': { Exits: { after: { secs: 0, nanos: 0 }, code: 1 } } } };
  const { page, server } = await ownHome({ manifests: app('diary', '1'), machine, ready: ['diary'] });
  const { main, press, confirm } = partsOf(page);
  await server.apply(app('diary', '2'));
  await page.goto('/apps/household/diary');
  await expect(main).toContainText('1 example/diaryThe update to version 2 did not work');
  await main.getByRole('link', { name: 'did not work' }).click();
  await expect(main).toContainText('Hearth put the earlier version back');

  await server.editMachine((machine) => Object.assign(machine, { behaviours: {} }));
  await press('Try again');
  await confirm('Update Diary');
  await expect(main).toContainText('Updated to version 2');
});

test('undoing a change of version also puts the data back', LONG, async ({ ownHome }) => {
  const { page, server } = await ownHome({ manifests: app('diary', '1'), ready: ['diary'] });
  const { main, sheet, press, confirm } = partsOf(page);
  await server.apply(app('diary', '2'));
  await page.goto('/apps/household/diary');
  await expect(main).toContainText('Updated to version 2');
  await press('Undo');
  await expect(sheet).toContainText(/2 → 1.*Goes back to/);
  await expectAccessible(page);
  await confirm('Put back Diary');
  await main.getByRole('link', { name: 'Put back to version 1' }).click();
  await main.getByRole('listitem').filter({ hasText: 'Set aside' }).getByRole('button').click();
  await confirm('Put back Diary');
  await expect(main).toContainText('Put back to version 2');
});

test('an update that does not end is cancelled', LONG, async ({ ownHome }) => {
  const machine = { behaviours: { 'example/diary:2': 'Unhealthy' } };
  const { page, server } = await ownHome({ manifests: app('diary', '1'), machine, ready: ['diary'] });
  const { main, press, confirm } = partsOf(page);
  await server.apply(app('diary', '2', {}, { healthDeadlineSeconds: 3600 }));
  await page.goto('/apps/household/diary/updates');
  await expect(main.getByRole('heading', { name: 'Starting' })).toBeVisible();
  await press('Cancel update');
  await confirm('Put back Diary');
  await expect(heading(page)).toContainText('Diary is working');
});

test('a database is converted only with consent', LONG, async ({ ownHome }) => {
  const environment = { POSTGRES_PASSWORD: 'secret' };
  const diary = (major: number) =>
    app('diary', '1', { db: { ...service(`postgres:${major}`, './db:/var/lib/postgresql/data'), environment } });
  const { page, server } = await ownHome({ manifests: diary(16), ready: ['diary'] });
  const { main, sheet, press, confirm } = partsOf(page);
  await server.apply(diary(17));
  await page.goto('/updates');
  await press('See what it needs');
  await expect(sheet.getByRole('button', { name: 'Update Diary' })).toBeDisabled();
  await sheet.getByRole('checkbox', { name: 'Convert the database' }).check();
  await confirm('Update Diary');
  await expect(main).toContainText('Updated to');
});

test('a registry that is away never means "up to date"', LONG, async ({ ownHome }) => {
  const { page, server } = await ownHome({ manifests: app('diary'), ready: ['diary'] });
  await server.editMachine(({ registry }) => Object.assign(registry, { is_down: true }));
  await page.goto('/apps/household/diary');
  await partsOf(page).press('More for Diary');
  await page.getByRole('menuitem', { name: 'Update' }).click();
  await expect(page.getByRole('alert')).toContainText('Not known whether there is a newer version');
  await page.goto('/updates');
  await expect(heading(page)).toHaveText('Hearth could not check every app.');
});

test('settings are saved, and Home reports an automatic update', LONG, async ({ ownHome }) => {
  const { page, server } = await ownHome({ manifests: app('diary'), ready: ['diary'] });
  const { main, sheet, press, confirm } = partsOf(page);
  const inHours = (hours: number) => new Date(Date.now() + hours * 3_600_000).toTimeString().slice(0, 5);
  await page.goto('/updates');
  await main.getByRole('checkbox', { name: 'Diary' }).click();
  await expect(main.getByRole('checkbox', { name: 'Diary' })).toBeChecked();
  await page.goto('/apps/household/diary/configuration');
  await page.getByLabel('Not before').fill(inHours(-2));
  await page.getByLabel('Not after').fill(inHours(2));
  await page.getByLabel('Folder “photos”').selectOption('Cache');
  await press('Sign in to a registry');
  await sheet.getByLabel('User name').fill('ana');
  await sheet.getByLabel('Password or token').fill('secret');
  await confirm('Use this account');
  // Saving waits for the preview of the last change.
  await expect(page.getByRole('complementary')).toContainText('diary-registry-docker-io');
  await press('Save changes');
  await expect
    .poll(() => load(server, 'app/diary'))
    .toMatchObject({
      spec: { data: [{ path: './photos', class: 'Cache' }], imagePullSecrets: [{ name: 'diary-registry-docker-io' }] },
    });

  await publish(server, 'diary');
  await page.goto('/updates');
  await press('Check for updates');
  await page.getByRole('link', { name: 'Home', exact: true }).click();
  await expect(main).toContainText('Hearth updated Diary by itself');
});
