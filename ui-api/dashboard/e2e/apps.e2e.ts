/** What an admin does with apps, against a real server over a simulated machine. */
import { expect, showRareSettings, test, tile } from './browser';
import { webApp } from './server';
import { defined, firstClause, fixTitle, serverText, startingWith, t } from './texts';

const COMPOSE = `services:\n  notes:\n    image: joplin/server:3\n    ports: ["22300:22300"]\n    environment: { TOKEN: "\${TOKEN}" }\n`;

const SAMPLE = { tag: '@sample' };

test('Home says what needs a person, and one click explains it', SAMPLE, async ({ page }) => {
  await page.goto('/');
  await expect(page.getByRole('heading', { level: 1 })).toContainText(t.pages.health.needed(2).replace(/^\S+/, ''));
  await page
    .getByRole('link', { name: t.issues.titled('Paperless', defined(t.reasons.CrashLoopBackOff?.state)) })
    .click();
  await expect(page.getByRole('list', { name: t.details.status.chain('Paperless') })).toContainText('db');
  await expect(page.locator('pre')).toContainText('incompatible with server');
});

test('a missing password is set from Home, and the app starts', async ({ page }) => {
  await page.goto('/');
  await page.getByRole('button', { name: fixTitle('SetSecret') }).click();
  await page.getByLabel(/DB_PASSWORD/).fill('correct horse');
  await page.getByRole('button', { name: t.shell.save }).click();
  await expect(page.getByRole('listitem').filter({ hasText: 'Photos' })).toContainText(t.app.states.ready.short);
});

test('a refused file names its service without the path of a field', async ({ page }) => {
  await page.goto('/store');
  await page.getByLabel(t.add.own.label).fill('services: { web: { build: . } }');
  await page.getByRole('button', { name: t.add.own.next }).click();
  await expect(page.getByRole('dialog')).toContainText('web (build): the service has no image');
});

test('an app is installed from a pasted file, stopped, and removed', async ({ page }) => {
  await page.goto('/');
  await page.getByRole('link', { name: t.home.addApp }).click();
  await page.getByLabel(t.add.own.label).fill(COMPOSE);
  await page.getByRole('button', { name: t.add.own.next }).click();
  await expect(page.getByText(serverText('WebPortKept', { port: '22300' }))).toBeVisible();
  await page.getByRole('button', { name: t.add.installNamed('Notes') }).click();
  const tile = page.getByRole('listitem').filter({ has: page.getByRole('button', { name: t.home.moreFor('Notes') }) });
  await expect(tile).toContainText(t.app.states.ready.short);

  await page.getByRole('button', { name: t.home.moreFor('Notes') }).click();
  await page.getByRole('menuitem', { name: t.app.menu.stop }).click();
  await expect(tile).toContainText(t.app.states.stopped.short);

  await page.goto('/apps/household/notes');
  await page.getByRole('button', { name: t.home.moreFor('Notes') }).click();
  await page.getByRole('menuitem', { name: t.app.menu.remove }).click();
  await page.getByRole('button', { name: t.app.remove.action('Notes') }).click();
  await expect(page.getByText(t.app.remove.done('Notes'))).toBeVisible();
  await page.getByRole('main').getByRole('link', { name: t.shell.goHome }).click();
  await expect(page.getByRole('button', { name: t.home.moreFor('Paperless') })).toBeVisible();
  await expect(tile).toHaveCount(0);
  await page.getByRole('link', { name: t.shell.store }).first().click();
  await expect(page.getByRole('heading', { name: t.add.removed.title })).toBeInViewport();
});

test('an app of the Store is found, installed, and shows its first password', SAMPLE, async ({ page }) => {
  await page.goto('/store');
  await page.getByRole('button', { name: defined(t.add.categories.Games) }).click();
  await expect(page.getByRole('button', { name: startingWith(t.add.install) })).toHaveCount(1);
  await page.getByLabel(t.add.search).fill('torrent');
  await page.getByRole('button', { name: t.add.installNamed('qBittorrent') }).click();
  const sheet = page.getByRole('dialog');
  await expect(sheet.getByRole('checkbox', { name: /Saves downloads/ })).toBeChecked();
  await sheet.getByRole('button', { name: t.add.installNamed('qBittorrent') }).click();
  await expect(sheet.getByRole('code')).toHaveText(/^[0-9a-f]{18}$/);
  await sheet.getByRole('button', { name: t.add.signIn.done }).click();
  await expect(page.getByRole('button', { name: t.home.moreFor('qBittorrent') })).toBeVisible();
});

test('a changed setting shows its effects, is saved, and is put back', SAMPLE, async ({ page }) => {
  await page.goto('/apps/household/mealie/configuration');
  await showRareSettings(page);
  await page.getByLabel(t.configuration.form.memory).selectOption('1Gi');
  await expect(page.getByText('Restarts Mealie')).toBeVisible();
  await page.getByRole('button', { name: t.configuration.save }).click();
  await expect(page.getByText(firstClause(t.configuration.unchanged))).toBeVisible();
  await page.getByRole('link', { name: t.details.tabs.changes }).click();
  await expect(page.getByText(t.details.changes.by('Admin', t.details.changes.memory('1 GiB')))).toBeVisible();
  await page.getByRole('button', { name: t.details.changes.undo }).click();
  await page.getByRole('dialog').getByRole('button', { name: t.details.changes.putBack }).click();
  await expect(page.getByText('Admin changed “Memory limit”')).toBeVisible();
});

test('a restart finishes although the page is closed', async ({ ownHome }) => {
  const { page, server } = await ownHome({ manifests: webApp('notes'), ready: ['notes'] });
  const status = async () => JSON.parse(await server.cli('get', 'container', 'notes-web', '-o', 'json')).status;
  const { startedAt } = await status();
  // Times in a status are whole seconds.
  await expect.poll(() => Date.now() - Date.parse(startedAt)).toBeGreaterThan(1000);
  await page.getByRole('button', { name: t.home.moreFor('Notes') }).click();
  await page.getByRole('menuitem', { name: t.app.menu.restart }).click();
  await page.getByRole('button', { name: t.app.restart.action('Notes') }).click();
  await expect(page.getByRole('dialog')).toBeHidden();
  await page.goto('about:blank');
  await expect.poll(status).toMatchObject({ state: 'running', startedAt: expect.not.stringContaining(startedAt) });
  // The app was never set to Stopped.
  expect(await server.cli('get', 'notes', '-o', 'jsonpath={.spec.state}')).toContain('Running');
  expect(await server.cli('history', 'notes')).not.toContain('Stopped');
});

test('an app that failed to start is tried again from its tile', async ({ ownHome }) => {
  const compose = 'services: { web: { image: "example/notes:1", expose: ["80"] } }';
  const spec = { compose, healthDeadlineSeconds: 1 };
  const manifests = JSON.stringify({ apiVersion: 'hearth.dev/v1', kind: 'App', metadata: { name: 'notes' }, spec });
  const machine = { behaviours: { 'example/notes:1': 'Unresponsive' } };
  const { page, server } = await ownHome({ manifests, machine, ready: [] });
  const status = async () => JSON.parse(await server.cli('get', 'container', 'notes-web', '-o', 'json')).status;
  await expect(tile(page, 'Notes')).toContainText(defined(t.reasons.HealthDeadlineExceeded?.state), {
    ignoreCase: true,
  });
  const { startedAt } = await status();

  await page.getByRole('button', { name: t.home.moreFor('Notes') }).click();
  await page.getByRole('menuitem', { name: t.app.menu.restart }).click();
  await page.getByRole('button', { name: t.app.restart.action('Notes') }).click();
  await expect.poll(status).toMatchObject({ state: 'running', startedAt: expect.not.stringContaining(startedAt) });
  await server.editMachine((machine) => Object.assign(machine, { behaviours: {} }));
  await expect(tile(page, 'Notes').getByRole('link')).toHaveAttribute('target', '_blank');
});

test('two people change the same app, and nothing is lost', async ({ page, home }) => {
  const other = await home.newPage();
  for (const tab of [page, other]) await tab.goto('/apps/household/vaultwarden/configuration');
  await showRareSettings(page);
  await page.getByLabel(t.configuration.form.memory).selectOption('2Gi');
  await other.getByLabel(defined(t.form.app['spec.permissions.internet']?.label)).uncheck();
  for (const tab of [page, other]) {
    await tab.getByRole('button', { name: t.configuration.save }).click();
    await expect(tab.getByText(firstClause(t.configuration.unchanged))).toBeVisible();
  }
  await expect(page.getByLabel(t.configuration.form.memory)).toHaveValue('2Gi');
  await expect(page.getByLabel(defined(t.form.app['spec.permissions.internet']?.label))).not.toBeChecked();
});

test('the editor marks a wrong word and offers the right one', async ({ page }) => {
  await page.goto('/apps/household/jellyfin/configuration');
  await page.getByText(t.configuration.text, { exact: true }).click();
  await page.locator('.cm-line', { hasText: 'slug: jellyfin' }).click();
  await page.keyboard.press('End');
  await page.keyboard.type('\nmainServic: jellyfin');
  await page.getByRole('button', { name: t.configuration.use('mainService') }).click();
  await expect(page.getByRole('button', { name: t.configuration.save })).not.toHaveAttribute('aria-disabled');
});
