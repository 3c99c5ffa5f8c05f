/** The package of the last release, with people, shares, an app's rows, a backup and a joined machine, is upgraded to this one. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '../../ui-api/dashboard/e2e/browser';
import { DASHBOARD, eventually, smbclient } from '../../ui-api/dashboard/e2e/household';
import { BINARY } from '../../ui-api/dashboard/e2e/server';
import { setUpBackups, withBackupDisk } from './backups';
import { type Box, buildPackage } from './box';
import { containersOf, expectStatus, type Home, heals, installHome, openTabWithoutServer } from './home';
import { applyAppOn, expectConnection, withMachines } from './machines';
import { provideImage } from './real-apps/home';

const { HEARTH_TEST_RELEASED_DEB, HEARTH_TEST_REAL_APPS } = process.env;
const SHARES = 'net conf list';
const COMPOSE = `services:
  db:
    image: postgres:17
    environment: { POSTGRES_PASSWORD: secret }
    volumes: [./data:/var/lib/postgresql/data]
    healthcheck: { test: pg_isready -h 127.0.0.1, interval: 1s, retries: 120 }`;

test.skip(!HEARTH_TEST_RELEASED_DEB || !HEARTH_TEST_REAL_APPS, 'needs what `testbed/test --box` or `--long` builds');
test.describe.configure({ timeout: 25 * 60_000 });

test(
  'the last release survives a failed upgrade, and is upgraded',
  { tag: ['@real', '@box', '@long'] },
  ({ launchOptions }) =>
    withBackupDisk(launchOptions, 'debian-12', async (boxes) => {
      const home = await installHome({ ...boxes, deb: HEARTH_TEST_RELEASED_DEB ?? '' });
      const { server, laptop, anna } = home;
      await installLedger(server);
      await setUpBackups(server);

      const shares = await server.run(SHARES);
      await heals(home, 'an upgrade whose server fails', async () => {
        expect(await server.install(await packWithBrokenServer(home))).toContain('its server did not become ready');
      });
      expect(await server.run(SHARES), 'the version on trial has changed no share').toBe(shares);
      await heals(home, 'reboot of the release', server.reboot);
      await expectLedger(server);

      const startTimes = () =>
        server.run(
          `docker inspect --format '{{.Id}} {{.State.StartedAt}}' ${containersOf('diary')} ${containersOf('ledger')}`,
        );
      const before = await startTimes();
      await heals(home, 'upgrade from the release', async () => {
        expect(await server.install(boxes.deb)).toContain('is running');
      });
      await expectAllReady(server);
      expect(await startTimes(), 'no app was restarted').toBe(before);
      await openTabWithoutServer(anna, server);

      await heals(home, 'reboot after the upgrade', server.reboot);
      await expectLedger(server);
      await eventually(() => laptop.run(`${smbclient('ben', 'photos')} -c 'del letter.txt'`));
      expect(await server.run('find /var/lib/hearth/folders/household/photos -name letter.txt')).toMatch(/recycle/i);
      await anna.goto(DASHBOARD);
      await expect(anna.getByRole('navigation', { name: 'Main' }), 'her session has lasted').toBeVisible();

      const backups = () => server.run('hearth backup show -o json').then((text) => JSON.parse(text).items);
      const [released] = await backups();
      await sql(server, 'delete from entries');
      await server.run('hearth backup now');
      await server.run(`hearth backup restore app/ledger --backup ${released.name} --yes`);
      await expectLedger(server);
    }),
);

test(
  'a machine of the last release stays linked to this server',
  { tag: ['@real', '@box', '@long'] },
  ({ launchOptions }) =>
    withMachines(
      launchOptions,
      ['attic'],
      async ({ server, machines, deb }) => {
        await applyAppOn(server, 'before', 'attic');
        await expectStatus(server, 'app/before', 'Ready');
        for (const [name, box] of Object.entries({ server, attic: machines.attic })) {
          expect(await box.install(deb)).toMatch(/running/);
          await expectConnection(server, 'attic', 'Connected');
          await applyAppOn(server, `after-${name}`, 'attic');
          for (const app of ['before', `after-${name}`]) await expectStatus(server, `app/${app}`, 'Ready');
        }
      },
      [],
      HEARTH_TEST_RELEASED_DEB,
    ),
);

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
  return buildPackage(directory, '0.2.0', binary);
}
