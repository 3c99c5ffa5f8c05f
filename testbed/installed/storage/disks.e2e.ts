/** The installed package with loop devices as drives: an old disk, a new one, a pool and a mirror, and what befalls them. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { expect, heading, test } from '../../../ui-api/dashboard/e2e/browser';
import { expectGermanPages, expectNoEnglish } from '../../../ui-api/dashboard/e2e/german';
import { DASHBOARD, eventually, passwordOf, smbclient } from '../../../ui-api/dashboard/e2e/household';
import type { LaunchOptions } from '../../../ui-api/dashboard/e2e/playwright';
import { HAS_REAL_MACHINE, WEB_IMAGE } from '../../../ui-api/dashboard/e2e/real-machine';
import { run } from '../../../ui-api/dashboard/e2e/server';
import { defined, t } from '../../../ui-api/dashboard/e2e/texts';
import type { Box } from '../support/box';
import {
  apply,
  containersOf,
  expectStatus,
  expectWorking,
  type Home,
  installHome,
  timed,
  withBoxes,
} from '../support/home';

const LONG = { tag: ['@real', '@box', '@long'] };
const ROOT = '/mnt/hearth-disks';
const APPROVAL = passwordOf('anna');
/** Makes ext4 lose all that it has not written yet, which killing the box does not. */
const LOSE_POWER = `perl -e 'open my $top, "<", shift; my $flag = pack "L", 2; ioctl $top, 0x8004587d, $flag or die'`;

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 25 * 60_000 });

/** A file behind a loop device. An empty one is a free port. */
class Drive {
  device = '';
  constructor(readonly file: string) {}

  /** Pulls it, and plugs it in at the other port. */
  async pull(to?: Drive): Promise<void> {
    if (to) await run('cp', ['--sparse=always', this.file, to.file]);
    // The kernel may write between the two commands, which makes the file long again.
    while ((await run('blockdev', ['--getsize64', this.device])) !== '0') {
      await run('truncate', ['--size', '0', this.file]);
      await this.rescan();
    }
  }

  readonly rescan = () => run('losetup', ['--set-capacity', this.device]);
}

/** `prepare` has a script for each drive, which makes the file `$0`. */
async function withDrives(
  options: LaunchOptions,
  platform: string,
  prepare: string[],
  use: (home: Home, ...drives: Drive[]) => Promise<void>,
): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'hearth-drives-'));
  mkdirSync(join(directory, 'files'));
  const drives = prepare.map((_, index) => new Drive(join(directory, `drive${index}`)));
  try {
    for (const [index, { file }] of drives.entries())
      await run('sh', ['-ec', `cd ${directory}; ${prepare[index]}`, file]);
    await withBoxes(
      options,
      ['--platform', platform, ...drives.flatMap(({ file }) => ['--disk', file])],
      async (boxes) => {
        for (const drive of drives) drive.device = await run('losetup', ['-n', '-O', 'NAME', '-j', drive.file]);
        await use(await installHome(boxes), ...drives);
      },
    );
  } finally {
    rmSync(directory, { recursive: true });
  }
}

const checksums = (server: Box, directory: string) =>
  server.run(`cd ${directory}; find . -type f -name 'photo*' -exec md5sum {} + | sort`);

const erase = (server: Box, command: string, ...drives: Drive[]) => {
  const answers = [...drives.map(({ device }) => basename(device)), APPROVAL].map((line) => `'${line}'`).join(' ');
  return server.run(
    `printf '%s\\n' ${answers} | hearth disk ${command} ${drives.map(({ device }) => device).join(' ')}`,
  );
};

/** An app that numbers its uploads, and notes each in its State once it is on the disk. */
async function installAlbum(server: Box, megabytes: number): Promise<void> {
  const upload = `n=$(cat /state/last || echo 0); trap exit TERM
    while n=$((n+1)); echo $n | dd of=/library/upload$n conv=fsync 2>/dev/null; do sync /library; echo $n >/state/new; mv /state/new /state/last; sleep 0.2; done`;
  const volumes = ['./library:/library', './state:/state'];
  const web = { image: `${WEB_IMAGE}:1`, user: '0', entrypoint: ['sh', '-c', upload.replaceAll('$', '$$$$')], volumes };
  const compose = JSON.stringify({ services: { web: { ...web, healthcheck: { disable: true } } } });
  await apply(server, 'App', 'album', { compose, data: [{ path: './library', class: 'Files' }] });
  await expectStatus(server, 'app/album', 'Ready');
  await server.run(
    `cd /var/lib/hearth/instances/*/data/library; head -c ${megabytes}M /dev/urandom | split -b 500K -a 4 - photo; sync -f .`,
  );
}

/** The app runs, and every upload that it has noted is there. */
async function expectUploads(server: Box): Promise<void> {
  await expectStatus(server, 'app/album', 'Ready');
  const check =
    'last=$(cat /state/last); for n in $(seq $last); do [ $(cat /library/upload$n) = $n ]; done; echo $last';
  const count = async () => Number(await server.run(`docker exec ${containersOf('album')} sh -ec '${check}'`));
  await eventually(count);
  const before = await count();
  await eventually(async () => expect(await count()).toBeGreaterThan(before));
}

const OLD_DISK = `mkdir files/Films; head -c 26M /dev/urandom | split -b 1M - files/Films/photo; chown -R 1234 files
  mkfs.ext4 -q -m 0 -O ^has_journal -N 64 -L Films -E root_owner=1234:1234 -d files $0 27M`;

test('an old disk is adopted, and an app’s photos move to a new one', LONG, ({ launchOptions }) =>
  withDrives(launchOptions, 'debian-12', [OLD_DISK, 'truncate -s 2G $0', ': >$0'], async (home, old, fresh, port) => {
    const { server, laptop, anna } = home;
    if (!old || !fresh || !port) throw new Error('drives are missing');
    await timed('Anna adopts the full disk in the dashboard, and shares its films', async () => {
      const before = await run('sh', [
        '-c',
        `cd ${dirname(old.file)}/files/Films; find . -type f -exec md5sum {} + | sort`,
      ]);
      await anna.goto(`${DASHBOARD}/disks`);
      await anna.getByRole('button', { name: t.storage.drives.add }).click();
      await anna.getByLabel(t.storage.name).fill('old');
      await anna.getByRole('button', { name: t.storage.drives.addButton }).click();
      await anna.getByLabel(t.issues.approval.password).fill(APPROVAL);
      await server.run(`[ ! -e ${ROOT}/old ]`);
      await anna.getByRole('dialog').getByRole('button', { name: t.issues.approval.button }).click();
      await anna.getByRole('button', { name: t.storage.folder.button }).click();
      await anna.getByRole('dialog').getByRole('textbox').fill('Films');
      await anna.getByLabel(t.storage.folder.contents).selectOption(t.storage.folder.existing('Films'));
      await anna.getByRole('dialog').getByRole('textbox').press('Enter');
      await expectStatus(server, 'folder/films', 'Ready');
      await server.run('hearth share films --read ben');
      await eventually(async () => expect(await laptop.run(`${smbclient('ben', 'films')} -c ls`)).toContain('photoaa'));
      expect(await checksums(server, `${ROOT}/old/Films`)).toBe(before);
      expect(await server.run(`findmnt -n -o OPTIONS ${ROOT}/old`)).toContain('nosuid,nodev');
    });

    await timed('only the confirmed, unused drive is erased', async () => {
      await expect(erase(server, 'erase new', old)).rejects.toThrow('holds a Disk');
      await expect(server.run(`echo wrong | hearth disk erase new ${fresh.device}`)).rejects.toThrow('does not end in');
      expect(await erase(server, 'erase new', fresh)).toContain('is mounted');
    });

    await installAlbum(server, 900);
    const before = await checksums(server, '/var/lib/hearth/instances/*/data/library');
    const moved = `${ROOT}/new/hearth-data/folders/household/album-library`;
    await timed('the power fails while the photos of a running app are copied', async () => {
      const moving = server.start('hearth disk move app/album new --path library');
      await server.run(`timeout 200 sh -c 'until [ $(ls ${moved} 2>/dev/null | wc -l) -gt 300 ]; do sleep 0.05; done'
        [ -n "${containersOf('album')}" ]; ${LOSE_POWER} ${ROOT}/new`);
      await server.cut();
      await moving.exitCode;
      await server.boot();
      await eventually(() => server.run('[ ! -e /var/lib/hearth/folders/household/album-library ]'));
      await expectStatus(server, 'folder/album-library', 'Ready');
      await expectUploads(server);
      expect(await checksums(server, moved)).toBe(before);
    });

    await timed('its State follows, and is backed up and restored there', async () => {
      await server.run('hearth disk move app/album new');
      await expectUploads(server);
      await server.run(
        `ls ${ROOT}/new/hearth-data/apps/*/data/state/last; ! ls /var/lib/hearth/instances/*/data/state`,
      );
      expect(await server.run('hearth disk')).toContain('household/album (on disk new)');
      await apply(server, 'BackupTarget', 'usb', { folder: '/srv/backups', suspend: true });
      await server.run('hearth agent approve backuptarget/usb --yes');
      await eventually(() => server.run('hearth backup now app/album'));
      await server.run('hearth backup restore app/album --yes');
      await expectUploads(server);
    });

    await timed('the disk is pulled from under the app', async () => {
      await server.run(`docker pause ${containersOf('album')}; sync -f ${ROOT}/new`);
      await fresh.pull(port);
      await server.run(`docker unpause ${containersOf('album')} || true`);
      await expectStatus(server, 'disk/new', 'Waiting DiskMissing');
      await eventually(() => server.run(`[ -z "${containersOf('album')}" ] && [ ! -e ${ROOT}/new ]`));
      await expectWorking(home);
      await anna.goto(DASHBOARD);
      await expect(anna.getByText(defined(t.reasons.DiskMissing?.title?.('new'))).first()).toBeVisible({
        timeout: 60_000,
      });
    });

    await timed('it returns under another name', async () => {
      await port.rescan();
      await expectUploads(server);
      expect(await server.run('hearth disk list')).toMatch(new RegExp(`new +Ready .*${port.device}`));
      expect(await checksums(server, moved)).toBe(before);
    });

    await timed('a shared folder moves while a device has it open, and its disk is ejected', async () => {
      const share = smbclient('ben', 'photos');
      await laptop.run(`echo beach >beach.jpg; ${share} -c 'put beach.jpg'`);
      const open = laptop.start(`(echo 'open beach.jpg'; sleep 200) | ${share}`);
      await eventually(() => server.run('smbstatus --locks | grep beach'));
      await server.run('hearth disk move folder/photos new');
      await eventually(async () => expect(await laptop.run(`${share} -c 'get beach.jpg -'`)).toContain('beach'));
      open.process.kill();
      expect(await server.run('hearth disk eject new')).toContain('can safely unplug it');
      await run('e2fsck', ['-n', '-f', port.file]);
      await server.run('hearth disk mount new');
      await expectUploads(server);
    });
  }),
);

test('two disks are combined, and a mirror loses a drive', LONG, ({ launchOptions }) =>
  withDrives(launchOptions, 'debian-13', Array(5).fill('truncate -s 1G $0'), async ({ server }, ...drives) => {
    const [left, right, one, other, spare] = drives;
    if (!left || !right || !one || !other || !spare) throw new Error('drives are missing');
    await installAlbum(server, 40);
    const before = await checksums(server, '/var/lib/hearth/instances/*/data/library');
    const expectPhotos = async () => {
      await expectUploads(server);
      expect(
        await checksums(server, await server.run("hearth get folder/album-library -o 'jsonpath={.status.path}'")),
      ).toBe(before);
    };

    await timed('the photos are spread over two disks, which outlive the agent and a reboot', async () => {
      await erase(server, 'erase left', left);
      await erase(server, 'erase right', right);
      await server.run('hearth disk pool both left right; hearth disk move app/album both --path library');
      for (const part of ['left', 'right']) expect(await checksums(server, `${ROOT}/${part}`)).toContain('photo');
      // The move ends before the app has started again.
      await expectPhotos();
      const container = await server.run(`echo ${containersOf('album')}; systemctl restart hearth-agent`);
      await expectPhotos();
      expect(await server.run(`echo ${containersOf('album')}`)).toBe(container);
      await server.reboot();
      await expectPhotos();
    });

    await timed('they and the app’s State move to a mirror, one drive of which is damaged', async () => {
      await erase(server, 'erase safe', one, other);
      await server.run(
        'hearth disk move app/album safe --path library; hearth disk move app/album safe; hearth disk eject safe',
      );
      await run('dd', ['if=/dev/urandom', `of=${one.device}`, 'bs=1M', 'seek=70', 'count=300', 'conv=fsync']);
      await server.run('hearth disk mount safe');
      await expectPhotos();
    });

    await timed('that drive is lost, and replaced while the app runs', async () => {
      await one.pull();
      await expectStatus(server, 'disk/safe', 'NeedsYou MirrorDegraded');
      await expectPhotos();
      await erase(server, 'replace safe', spare);
      await expectStatus(server, 'disk/safe', 'Ready');
      await eventually(async () => expect(await server.run('hearth get disk/safe -o yaml')).not.toContain('upkeep'));
    });

    await timed('the new drive alone has everything, after a restart', async () => {
      await server.run(`docker pause ${containersOf('album')}; sync -f ${ROOT}/safe`);
      await server.cut();
      await other.pull();
      await server.boot();
      await expectStatus(server, 'disk/safe', 'NeedsYou MirrorDegraded');
      await expectPhotos();
    });
  }),
);

test('photos beside their only backup are not green, nor after that drive is pulled', LONG, ({ launchOptions }) =>
  withDrives(launchOptions, 'debian-12', Array(2).fill('truncate -s 1G $0'), async ({ server, anna }, safe, tank) => {
    if (!safe || !tank) throw new Error('drives are missing');
    const line = anna.getByRole('region', { name: t.backups.title });
    await timed('the home is backed up to one of two disks', async () => {
      await erase(server, 'erase safe', safe);
      await erase(server, 'erase tank', tank);
      const uuid = await server.run("hearth get disk/safe -o 'jsonpath={.spec.uuid}'");
      await apply(server, 'BackupTarget', 'usb', { disk: { uuid } });
      await server.run('hearth agent approve backuptarget/usb --yes');
      await eventually(() => server.run('hearth backup now'));
      await anna.goto(`${DASHBOARD}/backups`);
      await expect(anna.getByRole('region', { name: t.safety.listTitle })).toContainText(t.shares.names.photos);
    });

    await timed('the photos move there only after a warning', async () => {
      await anna.goto(`${DASHBOARD}/disks`);
      await expect(anna.getByText(t.safety.disks.holds(''))).toHaveCount(1);
      await anna.getByRole('button', { name: t.storage.places.moveTitle(t.shares.names.photos) }).click();
      await expect(anna.getByLabel(t.storage.places.to)).toHaveValue('tank');
      await anna.getByLabel(t.storage.places.to).selectOption(t.safety.disks.withBackups('safe'));
      await expect(anna.getByRole('alert')).toContainText('The only backup');
      await anna.getByRole('button', { name: t.safety.disks.moveAnyway }).click();
      await eventually(() => server.run("hearth get folder/photos -o 'jsonpath={.status.storage}' | grep safe"));
      await server.run('hearth backup now');
      await anna.goto(DASHBOARD);
      // Once the warning has become an issue, the issue replaces the line.
      const warning = line
        .filter({ hasText: t.safety.sentences.SameHardware })
        .or(anna.getByRole('listitem').filter({ hasText: t.safety.checks['backup-drive']?.title }));
      await expect(warning).toContainText(t.shares.names.photos, { timeout: 120_000 });
      await expect(line.locator('.ready')).toHaveCount(0);
      expect(await server.run('hearth doctor || true')).toContain('the only backup of folder/photos');
    });

    await timed('the drive is pulled while Home is open', async () => {
      await safe.pull();
      await expect(line).toContainText(t.safety.sentences.Disconnected, { timeout: 120_000 });
      await expect(line.locator('.ready')).toHaveCount(0);
      await anna.goto(`${DASHBOARD}/backups`);
      await expect(heading(anna)).toContainText(t.safety.sentences.Disconnected);
      await expect(anna.getByRole('main').locator('.ready')).toHaveCount(0);
      expect(await server.run('hearth backup status')).toMatch(/folder\/photos +Disconnected/);
      expect(JSON.parse(await server.run('hearth status -o json 2>/dev/null')).lastBackup).toBeNull();
    });
  }),
);

test('in German, an approval and faults of a disk and a download show no English', LONG, ({ launchOptions }) =>
  withDrives(launchOptions, 'debian-12', ['mkfs.ext4 -q -m 0 -L Fotos $0 400M'], async ({ server, anna }, drive) => {
    if (!drive) throw new Error('the drive is missing');
    const expectGerman = (app: string, fault: string) => expectGermanPages(anna, app, fault, DASHBOARD);
    await server.run('hearth set user/anna language=de');
    await apply(server, 'Disk', 'fotos', { uuid: await run('blkid', ['-o', 'value', '-s', 'UUID', drive.file]) });
    const compose = JSON.stringify({ services: { web: { image: `${WEB_IMAGE}:1`, volumes: ['./data:/data'] } } });
    await apply(server, 'App', 'album', { compose, storage: 'fotos' });
    await expectStatus(server, 'disk/fotos', 'NeedsYou ApprovalRequired');
    await anna.goto(`${DASHBOARD}/disks`);
    await anna.getByRole('button', { name: 'Genehmigen' }).first().waitFor();
    await expectGerman('album', 'an approval');
    await anna.goto(`${DASHBOARD}/disks`);
    await anna.getByRole('button', { name: 'Genehmigen' }).first().click();
    await anna.getByLabel('Genehmigungspasswort').fill(APPROVAL);
    await expectNoEnglish(anna.getByRole('dialog'), 'the sheet of an approval');
    await anna.getByRole('dialog').getByRole('button', { name: 'Genehmigen' }).click();
    await expectStatus(server, 'app/album', 'Ready');

    await server.run(`cat /dev/zero >${ROOT}/fotos/filler || true; hearth reconcile disk/fotos || true`);
    await expectStatus(server, 'disk/fotos', 'NeedsYou DiskFull');
    await expectGerman('album', 'a full disk');

    await drive.pull();
    await expectStatus(server, 'disk/fotos', 'Waiting DiskMissing');
    await expectGerman('album', 'a pulled disk');

    await apply(server, 'App', 'notes', { compose: compose.replace(`${WEB_IMAGE}:1`, `${WEB_IMAGE}:404`) });
    await expectStatus(server, 'app/notes', '\\w+ ImagePullFailed');
    await expectGerman('notes', 'a failed download');
  }),
);
