/** Finding, installing and undoing updates. */
import { readFileSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { stringify } from 'yaml';
import { expectAccessible, expectAccessibleInBothSchemes, expectToFit } from './accessibility';
import { expect, heading, PHONE, test, tile } from './browser';
import { goTo } from './navigation';
import type { Server } from './server';
import { firstClause, t } from './texts';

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
  await press(t.update.check.action);
  await expect(heading(page)).toHaveText(t.update.page.available(1));

  await page.getByRole('link', { name: t.shell.home, exact: true }).click();
  await tile(page, 'Diary').getByRole('button', { name: t.update.update }).click();
  await expect(sheet).toContainText(new RegExp(`${t.update.plan.copied}.*data.*${t.update.plan.notCopied}.*photos`));
  await confirm(t.update.action('Diary'));

  await goTo(page, t.update.page.title);
  await press(t.update.outcome.undo);
  await expect(sheet).toContainText(firstClause(t.update.rollback.replaces('the folder “data”')));
  await confirm(t.update.rollback.action('Diary'));
  await expect(main).toContainText(firstClause(t.update.outcome.held));
  expect((await load(server, 'app/diary')).status.revision).toBe(revision);
});

test('"Update all" leaves out an app that asks for more', LONG, async ({ ownHome }) => {
  const { page, server } = await ownHome({ manifests: OUTDATED, ready: ['vaultwarden', 'jellyfin'] });
  const { main, sheet, press, confirm } = partsOf(page);
  await page.setViewportSize(PHONE);
  await main.getByRole('link', { name: t.places.home.updates }).click();
  await press(t.update.all.action);
  await expect(sheet).toContainText(new RegExp(`Jellyfin.*${t.update.offer.asksMore}`));
  await expectAccessible(page);
  await confirm(t.update.all.confirm(1));
  await expect(main).toContainText('Updated to version');
  await expectToFit(page);
  await expectAccessibleInBothSchemes(page);

  await press(t.update.action('Jellyfin'));
  await sheet.getByRole('checkbox', { name: /Your movies/ }).check();
  await expectAccessible(page);
  await confirm(t.update.action('Jellyfin'));
  await expect(main.getByText('Updated to version')).toHaveCount(2);
  const { folders, devices } = (await load(server, 'app/jellyfin')).spec.permissions;
  expect([folders.length, devices]).toEqual([1, undefined]);
});

test('an update that needs preparation waits for its confirmation', LONG, async ({ ownHome }) => {
  const minecraft = { ...service('itzg/minecraft-server:2026.8.1-java25', './world:/data'), ports: ['25565:25565'] };
  const ports = [{ name: 'game', containerPort: 25565, protocol: 'TCP', hostPort: 25565 }];
  const metadata = {
    name: 'minecraft',
    labels: { 'hearth.dev/package': 'minecraft' },
    annotations: { 'hearth.dev/package-version': '2026.8.1' },
  };
  const spec = { compose: stringify({ services: { minecraft } }), permissions: { ports } };
  const manifests = JSON.stringify({ apiVersion: 'hearth.dev/v1', kind: 'App', metadata, spec });
  const { page } = await ownHome({
    manifests: `${OUTDATED}---\n${manifests}`,
    ready: ['minecraft', 'vaultwarden'],
  });
  const { main, sheet, press, confirm } = partsOf(page);
  await page.goto('/updates');
  await expect(heading(page)).toHaveText(t.update.page.available(3));
  await press(t.update.all.action);
  await expect(sheet).toContainText(new RegExp(`Minecraft${t.update.all.leftOut}.*whitelisted`));
  await page.keyboard.press('Escape');

  await press(t.update.action('Minecraft'));
  await expect(sheet).toContainText(new RegExp(`${t.update.plan.preparation}.*whitelisted`));
  await expect(sheet.getByRole('button', { name: t.update.action('Minecraft') })).toBeDisabled();
  await expectAccessible(page);
  await sheet.getByRole('checkbox', { name: t.update.plan.prepared }).check();
  await confirm(t.update.action('Minecraft'));
  await expect(main).toContainText('Updated to version');
});

test('a failed update is explained and tried again', LONG, async ({ ownHome }) => {
  const machine = { behaviours: { 'example/diary:2': { Exits: { after: { secs: 0, nanos: 0 }, code: 1 } } } };
  const { page, server } = await ownHome({ manifests: app('diary', '1'), machine, ready: ['diary'] });
  const { main, press, confirm } = partsOf(page);
  await server.apply(app('diary', '2'));
  await page.goto('/apps/household/diary');
  await expect(main).toContainText(`1 example/diary${t.update.outcome.rolledBack('2')}`);
  await main.getByRole('link', { name: t.update.outcome.rolledBack('2') }).click();
  await expect(main).toContainText(firstClause(t.update.outcome.restored));

  await server.editMachine((machine) => Object.assign(machine, { behaviours: {} }));
  await press(t.shell.tryAgain);
  await confirm(t.update.action('Diary'));
  await expect(main).toContainText('Updated to version 2');
});

test('undoing a change of version also puts the data back', LONG, async ({ ownHome }) => {
  const { page, server } = await ownHome({ manifests: app('diary', '1'), ready: ['diary'] });
  const { main, sheet, press, confirm } = partsOf(page);
  await server.apply(app('diary', '2'));
  await page.goto('/apps/household/diary');
  await expect(main).toContainText('Updated to version 2');
  await press(t.details.changes.undo);
  await expect(sheet).toContainText(new RegExp(`2 → 1.*${t.update.rollback.dataFrom('')}`));
  await expectAccessible(page);
  await confirm(t.update.rollback.action('Diary'));
  await main.getByRole('link', { name: t.update.outcome.putBack('1') }).click();
  await main
    .getByRole('listitem')
    .filter({ hasText: t.update.copies.reasons.BeforeRollback })
    .getByRole('button', { name: t.details.changes.goBack })
    .click();
  await confirm(t.update.rollback.action('Diary'));
  await expect(main).toContainText(t.update.outcome.putBack('2'));

  const discard = main.getByRole('button', { name: t.update.discard.start });
  await expect(discard).toHaveCount(2);
  await discard.first().click();
  await confirm(t.app.deleteData.action);
  await expect(discard).toHaveCount(1);
});

test('an update that does not end is cancelled', LONG, async ({ ownHome }) => {
  const machine = { behaviours: { 'example/diary:2': 'Unhealthy' } };
  const { page, server } = await ownHome({ manifests: app('diary', '1'), machine, ready: ['diary'] });
  const { main, press, confirm } = partsOf(page);
  await server.apply(app('diary', '2', {}, { healthDeadlineSeconds: 3600 }));
  await page.goto('/apps/household/diary/updates');
  await expect(main.getByRole('heading', { name: t.update.phases.Starting })).toBeVisible();
  await press(t.update.cancel);
  await confirm(t.update.rollback.action('Diary'));
  await expect(heading(page)).toContainText(`Diary ${t.app.states.ready.sentence}`);
});

test('a database is converted only with consent', LONG, async ({ ownHome }) => {
  const environment = { POSTGRES_PASSWORD: 'secret' };
  const diary = (major: number) =>
    app('diary', '1', { db: { ...service(`postgres:${major}`, './db:/var/lib/postgresql/data'), environment } });
  const { page, server } = await ownHome({ manifests: diary(16), ready: ['diary'] });
  const { main, sheet, press, confirm } = partsOf(page);
  await server.apply(diary(17));
  await page.goto('/updates');
  await press(t.update.outcome.review);
  await expect(sheet.getByRole('button', { name: t.update.action('Diary') })).toBeDisabled();
  await sheet.getByRole('checkbox', { name: t.update.plan.migrate }).check();
  await confirm(t.update.action('Diary'));
  await expect(main).toContainText('Updated to');
});

test('a registry that is away never means "up to date"', LONG, async ({ ownHome }) => {
  const { page, server } = await ownHome({ manifests: app('diary'), ready: ['diary'] });
  await server.editMachine(({ registry }) => Object.assign(registry, { is_down: true }));
  await page.goto('/apps/household/diary');
  await partsOf(page).press(t.home.moreFor('Diary'));
  await page.getByRole('menuitem', { name: t.update.update }).click();
  await expect(page.getByRole('alert')).toContainText(t.update.check.failed);
  await page.goto('/updates');
  await expect(heading(page)).toHaveText(t.update.page.unknown);
});

test('settings are saved, and Home reports an automatic update', LONG, async ({ ownHome }) => {
  const { page, server } = await ownHome({ manifests: app('diary'), ready: ['diary'] });
  const { main, sheet, press, confirm } = partsOf(page);
  const inHours = (hours: number) => new Date(Date.now() + hours * 3_600_000).toTimeString().slice(0, 5);
  await page.goto('/updates');
  await main.getByRole('checkbox', { name: 'Diary' }).click();
  await expect(main.getByRole('checkbox', { name: 'Diary' })).toBeChecked();
  await page.goto('/apps/household/diary/configuration');
  await page.getByLabel(t.update.policy.limits.start).fill(inHours(-2));
  await page.getByLabel(t.update.policy.limits.end).fill(inHours(2));
  await page.getByLabel(t.update.classes.folder('photos')).selectOption('Cache');
  await press(t.update.registry.add);
  await sheet.getByLabel(t.update.registry.user).fill('ana');
  await sheet.getByLabel(t.update.registry.password).fill('secret');
  await confirm(t.update.registry.save);
  // Saving waits for the preview of the last change.
  await expect(page.getByRole('complementary')).toContainText('diary-registry-docker-io');
  await press(t.configuration.save);
  await expect
    .poll(() => load(server, 'app/diary'))
    .toMatchObject({
      spec: { data: [{ path: './photos', class: 'Cache' }], imagePullSecrets: [{ name: 'diary-registry-docker-io' }] },
    });

  await server.cli('set', 'app/diary', 'updates.minimumAgeDays=0');
  await publish(server, 'diary');
  await page.goto('/updates');
  await press(t.update.check.action);
  await page.getByRole('link', { name: t.shell.home, exact: true }).click();
  await expect(main).toContainText(t.update.home.overnight('Diary'));
});
