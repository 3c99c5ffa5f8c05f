/** The gate's story of the installed package: a family lives with its home, and then loses the server and its disk. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { approve } from '../../../ui-api/dashboard/e2e/approve';
import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import {
  DASHBOARD,
  eventually,
  open,
  passwordOf,
  press,
  signIn,
  smbclient,
} from '../../../ui-api/dashboard/e2e/household';
import { HAS_REAL_MACHINE, WEB_IMAGE } from '../../../ui-api/dashboard/e2e/real-machine';
import { run } from '../../../ui-api/dashboard/e2e/server';
import { t } from '../../../ui-api/dashboard/e2e/texts';
import { expectUpdate } from '../support/app-updates';
import { DISK_UUID, installHearth, setUpBackups } from '../support/backups';
import type { Box } from '../support/box';
import { useTerminal } from '../support/commands';
import { useFiles } from '../support/files';
import {
  apply,
  type Boxes,
  expectShareWorking,
  expectStatus,
  type Home,
  heals,
  installHome,
  timed,
  withBoxes,
} from '../support/home';
import { probeFromApp, probeFromServer } from '../support/isolation';
import { addNote, applyNotes, expectNotes, provideNotes } from '../support/notes';
import { probeRunc } from '../support/runc';
import { changeVersion, pack, working } from '../support/versions';

const TANK_UUID = '7b0e4d6a-9c41-48e2-907a-6b133f1c9a52';
const GET_AUTHORITY = `curl --fail --no-progress-meter --max-time 5 ${DASHBOARD}/hearth/v1/authority.crt`;
const LAST_NOTES = 'version 2; rows: bread,eggs,milk; file: eggs';

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 20 * 60_000 });

test('a home outlives updates, a power cut and its server', { tag: ['@real', '@box'] }, async ({ launchOptions }) => {
  const directory = mkdtempSync(join(tmpdir(), 'hearth-disks-'));
  const [backups, tank] = [join(directory, 'backups'), join(directory, 'tank')];
  const flags = ['--platform', 'docker-28', '--disk', backups];
  try {
    await run('mkfs.ext4', ['-q', '-L', 'Backups', '-U', DISK_UUID, backups, '1G']);
    await run('mkfs.ext4', ['-q', '-L', 'Tank', '-U', TANK_UUID, tank, '1G']);
    await withBoxes(launchOptions, [...flags, '--disk', tank], async (boxes) => {
      const { server, laptop } = boxes;
      const key = await live(await installHome(boxes));
      const authority = await laptop.run(GET_AUTHORITY);
      await timed('a new server, with only the backups', async () => {
        await server.remove();
        await server.up(...flags);
        await Promise.all([installHearth(boxes), server.load(`${WEB_IMAGE}:1`).then(() => provideNotes(server))]);
      });
      const restore = `echo ${key} | hearth backup restore home --disk ${DISK_UUID} --lost-disk tank`;
      expect(await timed('the restore', () => server.run(restore))).toContain('app/notes: done');
      await timed('everything is as before', () => expectRestored(boxes, authority));
    });
  } finally {
    rmSync(directory, { recursive: true });
  }
});

/** Returns the key of the backups. */
async function live(home: Home): Promise<string> {
  const { server, laptop } = home;
  await timed('Ben uses Files', () => useFiles(home));
  await test.step('the recycle bin is hidden from apps', () =>
    eventually(() => server.run('grep ^hearth-recycle-bin /proc/mounts')));
  await timed('Ben uses a terminal', () => useTerminal(home));
  await test.step('an app is isolated', () => probeFromApp(server));
  await test.step('the server is isolated', () => probeFromServer(server));
  await test.step('runc follows no link in /dev', () => probeRunc(server));
  await timed('an app with a database', async () => {
    // The probe has left another app of this name, whose data a new Compose file must not abandon.
    await server.run('hearth uninstall notes --data --yes');
    await provideNotes(server);
    await applyNotes(server, 1);
    await addNote(laptop, 'bread');
  });
  await timed('it moves to a second disk, with the photos', () => moveToTank(server));
  const key = await timed('the first backup', () => setUpBackups(server));
  await addPhoto(laptop, 'beach.jpg');
  await addNote(laptop, 'milk');
  await heals(home, 'an update destroys data, and the power fails', () => cutPowerDuringUpdate(home));
  await timed('an update of the app', async () => {
    await applyNotes(server, 2);
    await expectUpdate(server, 'Succeeded');
    await expectNotes(laptop, 'version 2; rows: bread,milk; file: milk');
  });
  const next = await pack(home, '2.0.0', working('2'));
  await changeVersion(home, 'an update of Hearth', async () =>
    expect(await server.install(next)).toContain('Hearth 2.0.0 is running.'),
  );
  await addPhoto(laptop, 'birthday.jpg');
  await addNote(laptop, 'eggs');
  await timed('the last backup', () => server.run('hearth backup now'));
  return key;
}

async function moveToTank(server: Box): Promise<void> {
  await apply(server, 'Disk', 'tank', { uuid: TANK_UUID });
  await expectStatus(server, 'disk/tank', 'NeedsYou ApprovalRequired');
  await server.run('hearth agent approve disk/tank --yes');
  await expectStatus(server, 'disk/tank', 'Ready');
  await server.run('hearth disk move folder/photos tank; hearth disk move app/notes tank');
  await expectStatus(server, 'app/notes', 'Ready');
  const files = await server.run('find /mnt/hearth-disks/tank -name letter.txt -o -name PG_VERSION');
  expect(files).toContain('letter.txt');
  expect(files).toContain('PG_VERSION');
}

async function addPhoto(laptop: Box, name: string): Promise<void> {
  await laptop.run(`head -c 2M /dev/urandom >${name}`);
  await eventually(() => laptop.run(`${smbclient('ben', 'photos')} -c 'put ${name}'`));
}

async function cutPowerDuringUpdate({ server, laptop }: Home): Promise<void> {
  // The migration is cut off, and cannot continue.
  await applyNotes(server, 2, 'test ! -e ruined; rm -r ./*; touch ruined; sleep 600');
  await eventually(() => server.run('find /mnt/hearth-disks/tank -name ruined | grep .'));
  await server.cut();
  await server.boot();
  await expectUpdate(server, 'RolledBack');
  await expectNotes(laptop, 'Hello from ; rows: bread,milk; file: milk');
}

async function expectRestored(boxes: Boxes, authority: string): Promise<void> {
  const { server, laptop } = boxes;
  // A sign-in to the dashboard could set the password of the shares anew, so they come first.
  await expectShareWorking(laptop);
  for (const photo of ['beach.jpg', 'birthday.jpg']) {
    await eventually(() => laptop.run(`${smbclient('ben', 'photos')} -c 'get ${photo} copy'; cmp ${photo} copy`));
  }
  await eventually(async () => expect(await laptop.run(GET_AUTHORITY)).toBe(authority));
  await expectNotes(laptop, LAST_NOTES);
  const ben = await open(boxes, DASHBOARD);
  await signIn(ben, 'Ben');
  await expect(ben.getByRole('navigation', { name: t.shell.navigation })).toBeVisible();

  // The password of the first admin who signs in approves again.
  const anna = await open(boxes, DASHBOARD);
  await signIn(anna, 'Anna');
  await server.run('mkdir /mnt/films');
  await apply(server, 'Folder', 'films', { path: '/mnt/films' });
  await expectStatus(server, 'folder/films', 'NeedsYou ApprovalRequired');
  await press(anna, t.issues.approval.button);
  await approve(anna, passwordOf('anna'));
  await expectStatus(server, 'folder/films', 'Ready');
}
