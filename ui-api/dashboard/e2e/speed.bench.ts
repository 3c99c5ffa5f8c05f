/** How fast a large home is. The times are printed beside their goals; machines differ too much to enforce them. */
import { createHash, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:tls';
import { chromium, type LaunchOptions, type Page } from '@playwright/test';
import { expect, signIn, test } from './browser';
import { type Server, startFakeServer, webApp } from './server';
import { t } from './texts';

/** Each is eight objects. */
const APPS = Array.from({ length: 63 }, (_, index) => `app${index + 10}`);
const ROUNDS = 5;
const CHANGES = 20;
const LAST_TILE = `.wall > li:nth-child(${APPS.length})`;

/** In this order: what is clicked, and what must then be on the screen. */
const INTERACTIONS: Record<string, [string, string]> = {
  'open the menu of an app': [`${LAST_TILE} button`, '[role=menu]'],
  'go to an app': ['a[role=menuitem]', '.tabs'],
  'go to its status': ['.tabs a[href$="/status"]', '.parts li'],
  'go to the Store': ['.rail a[href="/store"]', '.shelf li'],
  'go to Settings': ['.rail a[href="/settings"]', '.settings-page'],
  'go to Addresses': ['.tabs a[href="/names"]', 'tbody tr:nth-child(50)'],
  'go to Advanced': ['.tabs a[href="/advanced"]', 'a[href="/advanced/containers"]'],
  'list all containers': ['a[href="/advanced/containers"]', 'tbody tr:nth-child(50)'],
  'go to Home': ['.rail a[href="/"]', LAST_TILE],
  'open the search': ['.rail .find', '[role=dialog] input'],
};

/** The time of the page at which the condition was first painted. Playwright's own waiting would add to it. */
declare function painted(condition: () => unknown): Promise<number>;
declare const loaded: Promise<number>;

function installStopwatch(lastTile: string): void {
  const painted = async (condition: () => unknown) => {
    const end = performance.now() + 30_000;
    do await new Promise(requestAnimationFrame);
    while (!condition() && performance.now() < end);
    await new Promise((resolve) => setTimeout(resolve));
    return performance.now() < end ? performance.now() : Number.NaN;
  };
  Object.assign(window, { painted, loaded: painted(() => document.querySelector(lastTile)) });
}

async function timeLoad(page: Page): Promise<number> {
  await page.goto('/', { waitUntil: 'commit' });
  return page.evaluate(() => loaded);
}

async function timeClick([target, result]: [string, string]): Promise<number> {
  await new Promise((resolve) => requestIdleCallback(resolve, { timeout: 1000 }));
  const start = performance.now();
  document.querySelector<HTMLElement>(target)?.click();
  return (await painted(() => document.querySelector(result))) - start;
}

/** From before the request that stops an app until its tile changes. */
async function timeChange(app: string): Promise<number> {
  const tile = document.querySelector(`.tile:has([aria-label$="${app}" i])`);
  const [start, before] = [performance.now(), tile?.textContent];
  await fetch(`/apis/hearth.dev/v1/namespaces/household/apps/${app}`, {
    method: 'PATCH',
    headers: { 'Hearth-Session': localStorage['hearth-session'], 'Content-Type': 'application/merge-patch+json' },
    body: JSON.stringify({ spec: { state: 'Stopped' } }),
  });
  return (await painted(() => tile?.textContent !== before)) - start;
}

function report(name: string, times: number[], goal: number, quantile = 0.5): void {
  expect(times, `${name}: the result appears`).not.toContainEqual(Number.NaN);
  const time = Math.round(times.toSorted((a, b) => a - b)[Math.ceil(times.length * quantile) - 1] ?? 0);
  console.log(`${String(time).padStart(9)} ms of ${String(goal).padStart(4)}  ${name}`);
}

/** A browser caches nothing from a server whose certificate it merely tolerates. */
async function launchTrusting(server: Server, options: LaunchOptions) {
  const socket = connect({ host: '127.0.0.1', port: Number(new URL(server.url).port), rejectUnauthorized: false });
  await once(socket, 'secureConnect');
  const key = new X509Certificate(socket.getPeerCertificate().raw).publicKey.export({ type: 'spki', format: 'der' });
  socket.destroy();
  const trust = `--ignore-certificate-errors-spki-list=${createHash('sha256').update(key).digest('base64')}`;
  return chromium.launch({ ...options, args: [...(options.args ?? []), trust] });
}

async function measure(page: Page): Promise<void> {
  await expect(page.locator('.tile', { hasText: t.app.states.ready.short })).toHaveCount(APPS.length, {
    timeout: 120_000,
  });
  await page.addInitScript(installStopwatch, LAST_TILE);
  const tools = await page.context().newCDPSession(page);
  const [cold, reload, warm, changes]: [number[], number[], number[], number[]] = [[], [], [], []];
  const clicks = Object.entries(INTERACTIONS).map(([name, click]) => ({ name, click, times: [] as number[] }));
  for (let round = 0; round < ROUNDS; round++) {
    await page.goto('about:blank');
    await tools.send('Network.clearBrowserCache');
    cold.push(await timeLoad(page));
    // It interrupts the first page, and is the load in which Chromium stores the compiled scripts.
    reload.push(await timeLoad(page));
    for (const { click, times } of clicks) times.push(await page.evaluate(timeClick, click));
    await page.goto('about:blank');
    warm.push(await timeLoad(page));
  }
  for (const app of APPS.slice(0, CHANGES)) changes.push(await page.evaluate(timeChange, app));
  report('cold load', cold, 1500);
  report('reload directly after it', reload, 400);
  report('warm load at a later visit', warm, 400);
  for (const { name, times } of clicks) report(name, times, 200);
  report('change to screen, p95', changes, 500, 0.95);
}

test('a home of 500 objects loads and responds', async ({ launchOptions }) => {
  test.slow();
  const server = await startFakeServer({ manifests: APPS.map(webApp).join(''), ready: APPS.slice(-1) });
  try {
    const browser = await launchTrusting(server, launchOptions);
    await signIn(browser, server)
      .then(measure)
      .finally(() => browser.close());
    expect((await server.cli('get', 'all', '-A', '-o', 'name')).split('\n').length).toBeGreaterThanOrEqual(500);
  } finally {
    await server.remove();
  }
});
