/** The dashboard as a household reaches it: at `http://hearth.local`, through Caddy, with apps on Docker. */
import { readdirSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { expect, heading, newDevice, test as shared, tile } from './browser';
import { docker, HAS_REAL_MACHINE, type RealMachine, WEB_IMAGE, withRealMachine } from './real-machine';
import { defined, fixTitle, t } from './texts';

const test = shared.extend<object, { machine: RealMachine }>({
  // biome-ignore lint/correctness/noEmptyPattern: Playwright reads the dependencies from this pattern
  machine: [({}, use) => withRealMachine(use), { scope: 'worker' }],
  page: async ({ browser, machine }, use) => {
    const page = await (await newDevice(browser, `http://hearth.local:${machine.httpPort}`)).newPage();
    await openLink(page, machine);
    await use(page);
    await page.context().close();
  },
});
const REAL = { tag: '@real' };
const SAMPLE = { tag: ['@real', '@sample'] };
test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');

const CASAOS_FILE = `name: diary
services:
  diary:
    image: ${WEB_IMAGE}:1
    container_name: diary
    restart: unless-stopped
    network_mode: bridge
    environment: { NAME: diary, PUID: $PUID, TZ: $TZ }
    ports: [{ target: 8080, published: "8123", protocol: tcp }]
    volumes: [{ type: bind, source: /DATA/AppData/$AppID/data, target: /data }]
x-casaos:
  main: diary
  port_map: "8123"
  title: { en_us: Diary }
`;

/** Signs in. The server's start or an earlier test may still cause a reload of the proxy, which drops new connections. */
const openLink = (page: Page, { server }: RealMachine, origin = '') =>
  expect(async () => {
    await page.goto(origin + (await server.signInLink()));
    await expect(page.getByRole('navigation', { name: t.shell.navigation })).toBeVisible();
  }).toPass({ timeout: 90_000 });

/** Loads the address until it shows the text. */
async function expectToServe(tab: Page, url: string, text: string): Promise<void> {
  await expect(async () => {
    await tab.goto(url);
    expect(await tab.locator('body').textContent()).toContain(text);
  }).toPass({ intervals: [300], timeout: 60_000 });
}

test('install, break, explain, repair, update, put back, remove', SAMPLE, async ({ page, machine }) => {
  const link = (name: string) => page.getByRole('link', { name, exact: true });
  const button = (name: string) => page.getByRole('button', { name }).first();
  const confirm = (name: string) => page.getByRole('dialog').getByRole('button', { name }).click();
  const url = `http://diary.local:${machine.httpPort}/`;
  const container = `${machine.prefix}_household_diary-diary`;

  await page.getByRole('link', { name: t.home.addApp }).click();
  await page.getByLabel(t.add.own.label).fill(CASAOS_FILE);
  await button(t.add.own.next).click();
  await confirm(t.add.installNamed('Diary'));
  await expect(tile(page, 'Diary')).toContainText(t.app.states.ready.short);
  await button(t.access.setup.confirm).click();
  await confirm(t.access.setup.yes);
  await expect(page.getByRole('dialog')).toBeHidden();
  const [app] = await Promise.all([page.context().waitForEvent('page'), tile(page, 'Diary').getByRole('link').click()]);
  await expect(app).toHaveURL(/\.local:\d+/);
  await expectToServe(app, app.url(), 'Hello from diary');
  await docker('exec', container, 'touch', '/data/first-entry');

  // By default Hearth would repair it before anybody looks.
  await machine.server.cli('set', 'app/diary', 'driftPolicy=Report');
  await machine.server.cli('wait', 'app/diary');
  const network = await docker('inspect', '--format={{.HostConfig.NetworkMode}}', container);
  await docker('network', 'disconnect', network, container);
  await link(t.issues.titled('Diary', defined(t.reasons.Drifted?.state))).click();
  await expect(heading(page)).toContainText('changed outside');
  await button(fixTitle('PutBack')).click();
  await expect(heading(page)).toContainText(`Diary ${t.app.states.ready.sentence}`);
  await expectToServe(app, url, 'SAMPLE_VERSION=1');

  await button(t.home.moreFor('Diary')).click();
  await page.getByRole('menuitem', { name: t.update.update }).click();
  await page.getByText(t.update.plan.sources.file).click();
  await page.getByLabel(t.add.own.label).fill(CASAOS_FILE.replace('/web:1', '/web:2'));
  await confirm(t.update.plan.next);
  await confirm(t.update.action('Diary'));
  await expectToServe(app, url, 'SAMPLE_VERSION=2');

  await link(t.details.tabs.changes).click();
  await button(t.details.changes.goBack).click();
  await confirm(t.update.rollback.action('Diary'));
  await expectToServe(app, url, 'SAMPLE_VERSION=1');

  await button(t.home.moreFor('Diary')).click();
  await page.getByRole('menuitem', { name: t.app.menu.remove }).click();
  await confirm(t.app.remove.action('Diary'));
  await expectToServe(app, url, 'Nothing here');
  await machine.server.cli('wait', 'app/diary', '--for=deleted');
  expect(await docker('ps', '--all', '--quiet', `--filter=name=${container}`)).toBe('');
  const files = readdirSync(`${machine.server.dataDir}/instances`, { recursive: true });
  expect(files).toContainEqual(expect.stringContaining('first-entry'));
});

test('it answers by name, by address and over https, but not to other names', REAL, async ({ page, machine }) => {
  const { httpPort, httpsPort } = machine;
  expect(await page.evaluate(() => isSecureContext)).toBe(false);
  for (const origin of [`https://hearth.local:${httpsPort}`, `http://127.0.0.1:${httpPort}`]) {
    await expectToServe(page, `${origin}/healthz`, 'ok');
    await openLink(page, machine, origin);
    await expect(page.getByRole('link', { name: t.home.addApp })).toBeVisible();
  }
  await expectToServe(page, `http://unknown.local:${httpPort}`, 'Nothing here');
  // The session over https has not replaced the one over http.
  await page.goto('/');
  await expect(page.getByRole('link', { name: t.home.addApp })).toBeVisible();
});

/** Runs in a page, and returns the attempts that got an answer with data. */
async function trySession({ dashboard, key }: { dashboard: string; key: string }): Promise<string[]> {
  const headers = { 'Hearth-Session': key };
  const ask = (path: string, options: RequestInit) =>
    fetch(dashboard + path, { credentials: 'include', ...options }).then(
      ({ ok }) => ok,
      () => false,
    );
  const socket = new WebSocket(`${dashboard.replace('http', 'ws')}/hearth/v1/live`);
  socket.onopen = () => {
    socket.send(JSON.stringify({ session: key }));
    socket.send(JSON.stringify({ subscribe: { id: 'apps', of: 'apps' } }));
  };
  const attempts = {
    watch: await new Promise((resolve) => {
      socket.onmessage = () => resolve(true);
      socket.onclose = () => resolve(false);
    }),
    read: await ask('/hearth/v1/whoami', { headers }),
    write: await ask('/hearth/v1/sign-in-links', { method: 'POST', headers }),
  };
  return Object.entries(attempts).flatMap(([name, hasWorked]) => (hasWorked ? [name] : []));
}

test('no other page can use the session, even with its key', REAL, async ({ page, machine: { server, httpPort } }) => {
  const compose = `services: { web: { image: "${WEB_IMAGE}:1", expose: ["8080"] } }`;
  await server.apply(
    JSON.stringify({ apiVersion: 'hearth.dev/v1', kind: 'App', metadata: { name: 'rogue' }, spec: { compose } }),
  );
  await server.cli('wait', 'app/rogue');
  const { port } = JSON.parse(await server.cli('get', 'app/rogue', '-o', 'json')).status;
  const session = await page.evaluate(() => ({ dashboard: origin, key: localStorage['hearth-session'] }));
  await expect.poll(() => page.evaluate(trySession, session)).toEqual(['watch', 'read', 'write']);

  const others = {
    [`http://attacker.example:${httpPort}`]: 'Nothing here',
    [`http://rogue.local:${httpPort}`]: 'Hello from',
    [`http://hearth.local:${port}`]: 'Hello from',
  };
  for (const [url, text] of Object.entries(others)) {
    await expectToServe(page, url, text);
    expect(await page.evaluate(trySession, session), url).toEqual([]);
    // Browsers send a form without asking the server first.
    await page.setContent(`<form method="post" action="${session.dashboard}/hearth/v1/sign-in-links"><button>Win`);
    await page.getByRole('button').click();
    await expect(page.locator('body')).toContainText('Unauthorized');
  }
});

test('a link that was used signs in nobody else', REAL, async ({ browser, machine: { server, httpPort } }) => {
  const link = await server.signInLink();
  for (const text of [t.home.addApp, t.signIn.expiredLink]) {
    const page = await (await newDevice(browser, `http://hearth.local:${httpPort}`)).newPage();
    await page.goto(link);
    await expect(page.getByText(text)).toBeVisible();
    await page.context().close();
  }
});
