/** Hearth's package in a box, used from a second box: Anna is the admin, and Ben has an app and a file in his share. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, heading, test } from '../../../ui-api/dashboard/e2e/browser';
import {
  type Client,
  DASHBOARD,
  DIARY,
  eventually,
  installDiary,
  invite,
  LETTER,
  openDiary,
  passwordOf,
  setUp,
  smbclient,
  startBrowser,
  useShares,
} from '../../../ui-api/dashboard/e2e/household';
import type { Browser, LaunchOptions, Page } from '../../../ui-api/dashboard/e2e/playwright';
import { docker, WEB_IMAGE } from '../../../ui-api/dashboard/e2e/real-machine';
import { reserveSlot } from '../../../ui-api/dashboard/e2e/server';
import { t } from '../../../ui-api/dashboard/e2e/texts';
import { Box, buildPackage } from './box';

const { HEARTH_TEST_DEB, HEARTH_TEST_KEEP_BOXES } = process.env;

export const SERVER_DATA = '/var/lib/hearth/server';
/** For shell scripts. */
export const AGENT_PID = '$(systemctl show --value --property MainPID hearth-agent)';

export interface Boxes extends Client {
  server: Box;
  laptop: Box;
  /** The package under test. */
  deb: string;
  /** For temporary files, on this machine. */
  directory: string;
}

export interface Home extends Boxes {
  anna: Page;
  ben: Page;
  /** Ben's app, where he is signed in. */
  diary: Page;
}

/** Boots both boxes, calls `use`, and removes them. `flags` are those of `testbed/box up` for the server. */
export async function withBoxes(
  options: LaunchOptions,
  flags: string[],
  use: (boxes: Boxes) => Promise<void>,
): Promise<void> {
  const slot = await reserveSlot();
  const directory = mkdtempSync(join(tmpdir(), 'hearth-boxes-'));
  const server = new Box(`home${slot.index}`);
  const laptop = new Box(`laptop${slot.index}`);
  const removeBoxes = () => laptop.remove().then(server.remove);
  let browser: Browser | undefined;
  try {
    // A killed test may have left them.
    await removeBoxes();
    await server.up(...flags);
    await laptop.up('--beside', server.name);
    const deb = HEARTH_TEST_DEB || (await buildPackage(directory, '1.0.0'));
    browser = await startBrowser(laptop.visit, directory, options);
    await use({ server, laptop, browser, deb, directory });
  } catch (error) {
    await reportLogs(server);
    throw error;
  } finally {
    await browser?.close();
    if (!HEARTH_TEST_KEEP_BOXES) await removeBoxes();
    rmSync(directory, { recursive: true });
    slot.release();
  }
}

export function withInstalledHome(options: LaunchOptions, use: (home: Home) => Promise<void>): Promise<void> {
  return withBoxes(options, [], async (boxes) => use(await installHome(boxes)));
}

export async function installHome(boxes: Boxes): Promise<Home> {
  const { server, laptop, deb } = boxes;
  const code = await timed('from the installation to the first page', async () => {
    const output = await server.install(deb);
    expect(output).toContain('setup code');
    await eventually(() =>
      laptop.run(
        `curl --fail --no-progress-meter --max-time 5 --header Accept:text/html ${DASHBOARD} | grep -i '<html'`,
      ),
    );
    return output.match(/(?<=setup code )\S+/)?.[0] ?? '';
  });
  await docker('pull', `${WEB_IMAGE}:1`);
  await server.load(`${WEB_IMAGE}:1`);
  const anna = await test.step('Anna sets up the server', () => setUp(boxes, DASHBOARD, code));
  const ben = await test.step('Ben is invited', () => invite(boxes, anna, 'Ben', [t.shares.names.photos]));
  await test.step('Ben installs an app', () => installDiary(ben, boxes.texts));
  const diary = await test.step('he signs in to open it', () => openDiary(boxes));
  await test.step('he uses his shares', () => useShares(boxes));
  return { ...boxes, anna, ben, diary };
}

/** A step of the test that prints how long it took. */
export async function timed<T>(name: string, step: () => Promise<T>): Promise<T> {
  const start = Date.now();
  const result = await test.step(name, step);
  console.log(`    ${((Date.now() - start) / 1000).toFixed(1).padStart(5)} s  ${name}`);
  return result;
}

/** Causes the fault, and prints the time from its beginning until everything works again. */
export function heals(home: Home, name: string, fault: () => Promise<unknown>): Promise<void> {
  return timed(`healed: ${name}`, async () => {
    await fault();
    await expectWorking(home);
  });
}

/** Waits until Ben can sign in, open his app and read his file. */
export async function expectWorking({ laptop, diary }: Home): Promise<void> {
  const login = JSON.stringify({ user: 'ben', password: passwordOf('ben') });
  await eventually(() =>
    laptop.run(
      `curl --fail-with-body --no-progress-meter --max-time 10 --json '${login}' ${DASHBOARD}/hearth/v1/login`,
    ),
  );
  await eventually(async () => expect(await (await diary.goto(DIARY))?.text()).toContain('Hello from diary'));
  await expectShareWorking(laptop);
}

export function expectShareWorking(laptop: Box): Promise<void> {
  return eventually(async () =>
    expect(await laptop.run(`${smbclient('ben', 'ben')} -c 'get letter.txt -'`)).toContain(LETTER),
  );
}

/** A new tab says that the server is away, and opens its page once the server is back. */
export async function openTabWithoutServer(page: Page, server: Box): Promise<void> {
  // Without the agent, nothing can start the server early.
  await server.run('systemctl stop hearth-agent; docker stop hearth-server');
  const tab = await page.context().newPage();
  expect((await tab.goto('/settings'))?.status()).toBe(502);
  // The notice must outlast a retry that fails.
  await tab.waitForEvent('load');
  await expect(heading(tab)).toHaveText('Hearth is not responding');
  await server.run('systemctl start hearth-agent');
  // The container starts only after the agent has checked its mounts.
  await eventually(() => server.run('docker start hearth-server'));
  await expect(heading(tab)).toHaveText(t.settings.sentence, { timeout: 90_000 });
  await tab.close();
}

/** Applies an object as root at the machine. */
export function apply(server: Box, kind: string, name: string, spec: object): Promise<string> {
  const object = { apiVersion: 'hearth.dev/v1', kind, metadata: { name }, spec };
  return server.run(`hearth apply -f - <<'END'\n${JSON.stringify(object)}\nEND`);
}

/** Declares an app of the household, without waiting for it. */
export function applyApp(server: Box, name: string, service: object = {}): Promise<string> {
  const web = { image: `${WEB_IMAGE}:1`, expose: [8080], volumes: ['./data:/data'], ...service };
  return apply(server, 'App', name, { slug: name, mainService: 'web', compose: JSON.stringify({ services: { web } }) });
}

/** Waits until the object has this summary, and this reason if one follows. */
export function expectStatus(server: Box, object: string, status: string): Promise<void> {
  const read = `hearth get ${object} -o 'jsonpath={.status.summary} {.status.reason}'`;
  return eventually(async () => expect(await server.run(read)).toMatch(new RegExp(`^${status}`)));
}

/** Puts a name server before the one that a box has. Replacing that would restart the server and its apps a minute later. */
export const addNameServer = (box: Box, address: string) =>
  box.run(`printf 'nameserver %s\\n' ${address} 127.0.0.1 >/etc/resolv.conf`);

/** For shell scripts: the IDs of the running containers of an app. */
export const containersOf = (app: string) => `$(docker ps --quiet --filter name=${app})`;

async function reportLogs(server: Box): Promise<void> {
  const logs = (lines: string) =>
    server
      .run(
        `set +e; journalctl --unit 'hearth*' --lines ${lines}; docker logs --tail ${lines} hearth-server; hearth status; true`,
      )
      .catch(String);
  const file = test.info().outputPath('box.log');
  writeFileSync(file, await logs('all'));
  console.log(`${await logs('10')}\nThe whole log is ${file}`);
}
