/**
 * Eight clients use Gitea and PostgreSQL through every operation that restarts them, and two clients use another app.
 *
 * It needs the images of `testbed/images/real-apps.sh`.
 */
import { expect, test } from '../../../ui-api/dashboard/e2e/playwright';
import type { Box } from '../support/box';
import { backUp, PATIENCE } from '../support/freeze/programs';
import { applyApp, timed } from '../support/home';
import {
  acknowledged,
  Clients,
  duplicates,
  type Exchange,
  isServed,
  missing,
  waitOf,
} from '../support/maintenance/clients';
import { applyGitea, FORGE, getLocally, IMAGES, installGitea, listUploads } from '../support/maintenance/gitea';
import {
  beginUpdate,
  patiently,
  readProxyLoads,
  readRun,
  readStatus,
  withSecondDisk,
} from '../support/maintenance/home';

const LONG = { tag: ['@real', '@box', '@long'] };
const CLIENTS = 8;
const PAGE_SIZE = { before: 30, after: 17 };
/** How long Hearth lets a request wait, minus a second for the timers. */
const FULL_WAIT = 29_000;
const GITEA_CONTAINER = `hearth_household_${FORGE}-web`;
const NEIGHBOR_CONTAINER = 'hearth_household_notes-web';

test.skip(!process.env.HEARTH_TEST_REAL_APPS, 'needs the images of `testbed/test --box` or `--long`');
test.describe.configure({ timeout: 30 * 60_000 });

interface Story {
  server: Box;
  clients: Clients;
  /** The clients of the other app. */
  neighbors: Clients;
}

/** From the command until its result, as times of `Date.now()`. */
interface Period {
  start: number;
  end: number;
}

test('no request fails while Hearth works on Gitea', LONG, ({ launchOptions }) =>
  withSecondDisk(launchOptions, async ({ server, laptop, address }) => {
    const token = await timed('Gitea is installed', () => installGitea(server, PAGE_SIZE.before, CLIENTS));
    await applyApp(server, 'notes');
    await server.run(`hearth wait app/notes ${PATIENCE}`);
    const clients = new Clients(laptop, { program: 'gitea', app: FORGE, address, count: CLIENTS, token });
    const neighbors = new Clients(laptop, { program: 'sample', app: 'notes', address, count: 2 });
    const story = { server, clients, neighbors };
    const stop = () => Promise.all([clients.stop(), neighbors.stop()]);
    try {
      await Promise.all([clients.waitUntilServed(), neighbors.waitUntilServed()]);
      await keepVersion(story);
      await breakUpdate(story);
      const update = await during(story, 'an update', () => updateGitea(server));
      const rollback = await during(story, 'a manual rollback', async () => {
        await server.run(`hearth rollback ${FORGE} --yes ${PATIENCE}`);
        expect(await getLocally(server, 'version')).toContain('1.25.4');
      });
      await stop();
      // This includes the time between the operations.
      expect(clients.since().filter(isFailure).slice(0, 10)).toEqual([]);
      await timed('every upload exists once', () => expectUploads(story, update, rollback));
    } finally {
      await stop();
    }

    await timed('a new route is seen to reload Caddy', async () => {
      const loads = await readProxyLoads(server);
      await applyApp(server, 'wiki');
      await server.run(`hearth wait app/wiki ${PATIENCE}`);
      expect((await readProxyLoads(server)).length).toBeGreaterThan(loads.length);
    });
  }),
);

/** The only permitted failure is a 503 with `Retry-After`, after the full wait. */
const isFailure = (exchange: Exchange) =>
  !isServed(exchange) && !(exchange.status === 503 && exchange.retryAfter && waitOf(exchange) >= FULL_WAIT);

/** Runs an operation that restarts Gitea, and checks what must hold for all of them. */
function during({ server, clients, neighbors }: Story, name: string, operate: () => Promise<unknown>): Promise<Period> {
  const readUntouched = () => Promise.all([readProxyLoads(server), readRun(server, NEIGHBOR_CONTAINER)]);
  return timed(name, async () => {
    const [untouched, run] = await Promise.all([readUntouched(), readRun(server, GITEA_CONTAINER)]);
    const start = Date.now();
    await operate();
    const end = Date.now();
    await Promise.all([clients.waitUntilServed(), neighbors.waitUntilServed()]);
    const exchanges = clients.since(start);
    const [unserved, longest] = [exchanges.filter((it) => !isServed(it)), Math.max(...exchanges.map(waitOf))];
    console.log(`    ${name}: ${unserved.length} of ${exchanges.length} requests failed, longest wait ${longest} ms`);

    // Soft assertions let one run show the faults of every operation.
    expect(await readRun(server, GITEA_CONTAINER), `${name} restarts Gitea`).not.toBe(run);
    expect.soft(exchanges.filter(isFailure).slice(0, 10), `failures during ${name}`).toEqual([]);
    const disturbed = neighbors.since(start).filter((it) => !isServed(it));
    expect.soft(disturbed.slice(0, 10), `the other app's failures during ${name}`).toEqual([]);
    expect.soft(await readUntouched(), `Caddy and the other app after ${name}`).toEqual(untouched);
    return { start, end };
  });
}

async function keepVersion(story: Story): Promise<void> {
  const { server } = story;
  await during(story, 'a restart', () => server.run(`hearth restart ${FORGE} --wait ${PATIENCE}`));
  await during(story, 'a settings change', async () => {
    await applyGitea(server, IMAGES.old, PAGE_SIZE.after);
    await patiently(async () => {
      expect(JSON.parse(await getLocally(server, 'settings/api')).default_paging_num).toBe(PAGE_SIZE.after);
    });
    await server.run(`hearth wait app/${FORGE} ${PATIENCE}`);
  });
  await during(story, 'a backup', async () => {
    expect((await backUp(server, FORGE)).stoppedMilliseconds).toBeGreaterThan(0);
    await server.run(`hearth wait app/${FORGE} ${PATIENCE}`);
  });
  await during(story, 'a move to another disk', async () => {
    await server.run(`hearth disk move app/${FORGE} tank ${PATIENCE}; hearth wait app/${FORGE} ${PATIENCE}`);
    expect(await readStatus(server, `app/${FORGE}`, 'storage')).toBe('tank');
  });
}

/** The broken version runs until its deadline, which outlasts the wait. It would accept uploads, and lose them. */
async function breakUpdate(story: Story): Promise<void> {
  const { server, clients } = story;
  await during(story, 'a broken update', async () => {
    const expectResult = await beginUpdate(server, FORGE, () => applyGitea(server, IMAGES.broken, PAGE_SIZE.after));
    await patiently(async () => expect(await getLocally(server, 'version')).toContain('1.25.5'));
    await expectResult('RolledBack');
  });
  const fromBroken = clients.since().filter(({ body }) => body.includes('1.25.5'));
  expect(fromBroken, 'responses of the broken version').toEqual([]);
}

async function updateGitea(server: Box): Promise<void> {
  const expectResult = await beginUpdate(server, FORGE, () => applyGitea(server, IMAGES.new, PAGE_SIZE.after));
  await expectResult('Succeeded');
  expect(await getLocally(server, 'version')).toContain('1.25.5');
}

/**
 * The rollback has split the data. Uploads from before the update are in both the live and the displaced data, and each
 * later one is in exactly one of them. A second rollback makes the displaced data readable.
 */
async function expectUploads({ server, clients }: Story, update: Period, rollback: Period): Promise<void> {
  const live = await listUploads(server);
  await server.run(`hearth rollback ${FORGE} --yes ${PATIENCE}`);
  expect(await getLocally(server, 'version')).toContain('1.25.5');
  const displaced = await listUploads(server);
  const [exchanges, both] = [clients.since(), [...live, ...displaced]];
  const between = (start: number, end: number) => {
    const numbers = acknowledged(exchanges.filter(({ sentAt, endedAt }) => sentAt > start && endedAt < end));
    expect(numbers.length, 'uploads in this period').toBeGreaterThan(0);
    return numbers;
  };
  expect(duplicates(live), 'stored twice in the live data').toEqual([]);
  expect(duplicates(displaced), 'stored twice in the displaced data').toEqual([]);
  expect(missing(acknowledged(exchanges), both), 'acknowledged but lost').toEqual([]);
  expect(missing(both, acknowledged(exchanges)), 'stored but reported as failed').toEqual([]);
  expect(missing(between(0, update.start), live), 'sent before the update').toEqual([]);
  expect(missing(between(update.end, rollback.start), displaced), 'sent to the new version').toEqual([]);
  expect(missing(between(rollback.end, Infinity), live), 'sent after the rollback').toEqual([]);
  const later = new Set(between(update.end, Infinity));
  const inBoth = duplicates(both).filter((number) => later.has(number));
  expect(inBoth, 'delivered to both versions').toEqual([]);
}
