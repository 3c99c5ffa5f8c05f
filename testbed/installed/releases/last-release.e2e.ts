/**
 * The package of the last release is upgraded to a release for tests, in a home with users, shares, an app's rows, a
 * backup, a second disk, a joined machine and an app from Git.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { DASHBOARD, eventually, LETTER, smbclient } from '../../../ui-api/dashboard/e2e/household';
import type { LaunchOptions } from '../../../ui-api/dashboard/e2e/playwright';
import { WEB_IMAGE } from '../../../ui-api/dashboard/e2e/real-machine';
import { BINARY, run } from '../../../ui-api/dashboard/e2e/server';
import { t } from '../../../ui-api/dashboard/e2e/texts';
import { setUpBackups, withBackupDisk } from '../support/backups';
import { Box, buildPackage } from '../support/box';
import { GitServer } from '../support/git-server';
import {
  apply,
  type Boxes,
  containersOf,
  expectStatus,
  type Home,
  heals,
  installHome,
  openTabWithoutServer,
} from '../support/home';
import { addLampsFromGit, expectLampsBlocked } from '../support/lamps';
import { applyAppOn, expectConnection, join as joinMachine } from '../support/machines';
import { provideImage } from '../support/real-apps/home';
import { ARCHITECTURE, Releases } from '../support/release-directory';

const { HEARTH_TEST_RELEASED_DEB = '', HEARTH_TEST_REAL_APPS, HEARTH_TEST_KEEP_BOXES } = process.env;
/** Both follow the last release closely, since a joined machine may be only one minor version behind. */
const [BROKEN_VERSION, NEXT_VERSION] = ['0.4.1', '0.5.0'];
const TANK_UUID = '7b0e4d6a-9c41-48e2-907a-6b133f1c9a52';
const PHOTOS_ON_TANK = '/mnt/hearth-disks/tank/hearth-data/folders/household/photos';
const BENS_FILES = '/var/lib/hearth/folders/ben/files';
const SHARES = 'net conf list';
/** A failed upgrade restores only the databases, so no upgrade may rewrite these files. */
const APP_RECORDS = 'sha256sum /var/lib/hearth/instances/*/files/.hearth/*.json';
const COMPOSE = `services:
  db:
    image: postgres:17
    environment: { POSTGRES_PASSWORD: secret }
    volumes: [./data:/var/lib/postgresql/data]
    healthcheck: { test: pg_isready -h 127.0.0.1, interval: 1s, retries: 120 }`;

test.skip(!HEARTH_TEST_RELEASED_DEB || !HEARTH_TEST_REAL_APPS, 'needs what `testbed/test --box` or `--long` builds');
test.describe.configure({ timeout: 35 * 60_000 });

test(
  'the last release survives a failed upgrade, and is upgraded',
  { tag: ['@real', '@box', '@long'] },
  ({ launchOptions }) =>
    withDisksAndAttic(launchOptions, async (boxes, attic, gitea) => {
      const deb = await releaseForTests(boxes);
      const home = await installHome({ ...boxes, deb: HEARTH_TEST_RELEASED_DEB });
      const { server, laptop, anna } = home;
      await installLedger(server);
      await addLampsFromGit(server, gitea);
      await movePhotosToTank(home);
      await setUpBackups(server);
      await joinAttic(home, attic);

      await server.run(`cd ${BENS_FILES}; echo first >kept; echo first >swapped`);
      const [kept, swapped] = [await createLink(server, 'kept'), await createLink(server, 'swapped')];

      const shares = await server.run(SHARES);
      await heals(home, 'an upgrade whose server fails', async () => {
        expect(await server.install(await packWithBrokenServer(home))).toContain('its server did not become ready');
      });
      expect(await server.run(SHARES), 'the version on trial has changed no share').toBe(shares);
      await expectLampsBlocked(server, gitea);
      await heals(home, 'reboot of the release', server.reboot);
      await expectLedger(server);

      const startTimes = () =>
        server.run(
          `docker inspect --format '{{.Id}} {{.State.StartedAt}}' ${containersOf('diary')} ${containersOf('ledger')} ${containersOf('lamps')}`,
        );
      const onAttic = await startTimeOf(attic, 'before');
      const [before, records] = [await startTimes(), await server.run(APP_RECORDS)];
      await heals(home, 'upgrade from the release', async () => {
        expect(await server.install(deb)).toContain(`${NEXT_VERSION} is running`);
      });
      await expectAllReady(server);
      await server.run(`cd ${BENS_FILES}; rm swapped; echo second >swapped`);
      expect([await visitLink(laptop, kept), await visitLink(laptop, swapped)]).toEqual(['200', '404']);
      expect(await startTimes(), 'no app was restarted').toBe(before);
      expect(await server.run(APP_RECORDS), 'no record of an app was rewritten').toBe(records);
      await expectLampsBlocked(server, gitea);
      expect(await startTimes(), 'a new commit restarts no app').toBe(before);
      await expectPhotos(home);
      await upgradeAttic(home, attic, deb, onAttic);
      await openTabWithoutServer(anna, server);

      await heals(home, 'reboot after the upgrade', server.reboot);
      await expectLedger(server);
      await expectPhotos(home);
      await expectAppOnAttic(home, 'before');
      await eventually(() => laptop.run(`${smbclient('ben', 'photos')} -c 'del letter.txt'`));
      expect(await server.run(`find ${PHOTOS_ON_TANK} -name letter.txt`)).toMatch(/recycle/i);
      await anna.goto(DASHBOARD);
      await expect(anna.getByRole('navigation', { name: t.shell.navigation }), 'her session has lasted').toBeVisible();

      const backups = () => server.run('hearth backup show -o json').then((text) => JSON.parse(text).items);
      const [released] = await backups();
      await sql(server, 'delete from entries');
      await server.run('hearth backup now');
      await server.run(`hearth backup restore app/ledger --backup ${released.name} --yes`);
      await expectLedger(server);
      await server.run(`hearth backup restore folder/photos --backup ${released.name} --yes`);
      await expectPhotos(home);
    }),
);

/** Returns the link's secret. */
async function createLink(server: Box, name: string): Promise<string> {
  const { url } = JSON.parse(await server.run(`hearth link create ben/${name} --user ben -o json 2>/dev/null`));
  return new URL(url).hash.slice(1);
}

const visitLink = (laptop: Box, secret: string) =>
  laptop.run(
    `curl --silent --output /dev/null --write-out '%{http_code}' --json '{"secret":"${secret}"}' ${DASHBOARD}/hearth/v1/visits`,
  );

/** The server has a disk for backups and one for data. The box `attic` is not booted yet. */
async function withDisksAndAttic(
  options: LaunchOptions,
  use: (boxes: Boxes, attic: Box, gitea: GitServer) => Promise<void>,
): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'hearth-tank-'));
  const tank = join(directory, 'tank');
  const useWithAttic = async (boxes: Boxes) => {
    const attic = new Box(`${boxes.server.name}-attic`);
    const gitea = new GitServer(boxes.server);
    try {
      // A killed test may have left it.
      await attic.remove();
      await use(boxes, attic, gitea);
    } catch (error) {
      console.log(await attic.run('journalctl --unit hearth-agent --lines 15').catch(String));
      throw error;
    } finally {
      await gitea.remove();
      if (!HEARTH_TEST_KEEP_BOXES) await attic.remove();
    }
  };
  try {
    await run('mkfs.ext4', ['-q', '-L', 'Tank', '-U', TANK_UUID, tank, '1G']);
    await withBackupDisk(options, 'debian-12', useWithAttic, ['--git', '--disk', tank]);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** Releases the executable of the package under test with throwaway keys, and returns the release's package. */
async function releaseForTests({ deb, directory }: Boxes): Promise<string> {
  const [releases, unpacked] = [new Releases(directory), join(directory, 'unpacked')];
  await run('dpkg-deb', ['--extract', deb, unpacked]);
  await releases.add(NEXT_VERSION, join(unpacked, 'usr/bin/hearth'));
  rmSync(unpacked, { recursive: true });
  return join(releases.out, NEXT_VERSION, `hearth_${NEXT_VERSION}_${ARCHITECTURE}.deb`);
}

async function movePhotosToTank(home: Home): Promise<void> {
  const { server } = home;
  await apply(server, 'Disk', 'tank', { uuid: TANK_UUID });
  await eventually(() => server.run('hearth agent approve disk/tank --yes'));
  await expectStatus(server, 'disk/tank', 'Ready');
  await server.run('hearth disk move folder/photos tank');
  await expectPhotos(home);
}

/** Ben's letter is on the second disk, and he reads it through the share. */
const expectPhotos = ({ server, laptop }: Home) =>
  eventually(async () => {
    expect(await server.run(`cat ${PHOTOS_ON_TANK}/letter.txt`)).toContain(LETTER);
    expect(await laptop.run(`${smbclient('ben', 'photos')} -c 'get letter.txt -'`)).toContain(LETTER);
  });

async function joinAttic(home: Home, attic: Box): Promise<void> {
  await attic.up('--neighbour', home.server.name);
  await attic.install(HEARTH_TEST_RELEASED_DEB);
  await attic.load(`${WEB_IMAGE}:1`);
  await joinMachine(home.server, attic, 'attic');
  await startAppOnAttic(home, 'before');
}

const startTimeOf = (box: Box, app: string) =>
  box.run(`docker inspect --format '{{.Id}} {{.State.StartedAt}} {{.State.Running}}' ${containersOf(app)}`);

const expectLanEnforcement = ({ server }: Home, app: string, state: string) =>
  eventually(async () =>
    expect(await server.run(`hearth get app/${app} -o 'jsonpath={.status.lanEnforcement}'`)).toBe(state),
  );

/** It works with the new server before its own upgrade, and after it. `started` is from before the server's upgrade. */
async function upgradeAttic(home: Home, attic: Box, deb: string, started: string): Promise<void> {
  const version = () => home.server.run("hearth get machine/attic -o 'jsonpath={.status.version}'");
  await expectAppOnAttic(home, 'before');
  await startAppOnAttic(home, 'between');
  for (const app of ['before', 'between']) await expectLanEnforcement(home, app, 'Enforced');
  expect(await startTimeOf(attic, 'before'), 'its app has kept running').toBe(started);
  expect(await attic.install(deb)).toMatch(/running/);
  await eventually(async () => expect(await version()).toBe(NEXT_VERSION));
  await expectAppOnAttic(home, 'before');
  for (const app of ['before', 'between']) await expectLanEnforcement(home, app, 'Enforced');
  await startAppOnAttic(home, 'after');
}

async function startAppOnAttic(home: Home, name: string): Promise<void> {
  await applyAppOn(home.server, name, 'attic', { environment: { NAME: name } });
  await expectAppOnAttic(home, name);
}

async function expectAppOnAttic({ server, laptop }: Home, name: string): Promise<void> {
  await expectConnection(server, 'attic', 'Connected');
  await expectStatus(server, `app/${name}`, 'Ready');
  await eventually(async () =>
    expect(await laptop.run(`curl -sS --max-time 20 http://${name}.local`)).toContain(`Hello from ${name}`),
  );
}

const sql = (server: Box, query: string) =>
  server.run(`docker exec ${containersOf('ledger')} psql --username postgres --tuples-only --command "${query}"`);

async function installLedger(server: Box): Promise<void> {
  await provideImage(server, 'postgres', 1, 'postgres:17');
  await server.run(`mkdir /root/ledger; echo '${COMPOSE}' >/root/ledger/compose.yaml
    hearth install /root/ledger/compose.yaml --yes --timeout 5m`);
  await sql(server, 'create table entries as select generate_series(1, 1000) as amount');
}

const expectLedger = (server: Box) =>
  eventually(async () => expect(await sql(server, 'select sum(amount) from entries')).toBe('500500'));

/** What the release wrote is neither drift nor an error to this version. */
const expectAllReady = (server: Box) =>
  eventually(async () => {
    for (const kind of ['apps', 'containers', 'routes', 'shares', 'folders', 'users']) {
      const { items } = JSON.parse(await server.run(`hearth get ${kind} --all-namespaces -o json`));
      for (const { metadata, status } of items) expect(status.summary, `${kind}/${metadata.name}`).toBe('Ready');
    }
  });

/** This version, whose agent works but starts the server with an invalid address. */
function packWithBrokenServer({ directory }: Home): Promise<string> {
  const binary = join(directory, 'hearth');
  writeFileSync(binary, readFileSync(BINARY, 'latin1').replaceAll('0.0.0.0:', '0.0.0.0X'), 'latin1');
  return buildPackage(directory, BROKEN_VERSION, binary);
}
