/** A server with an app, shares and a backup is upgraded from Debian 12 to 13 by the commands of the manual. */
import { join } from 'node:path';
import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { eventually, invite, LETTER, smbclient } from '../../../ui-api/dashboard/e2e/household';
import { HAS_REAL_MACHINE } from '../../../ui-api/dashboard/e2e/real-machine';
import { setUpBackups, withBackupDisk } from '../support/backups';
import type { Box } from '../support/box';
import { containersOf, expectShareWorking, expectWorking, type Home, installHome, timed } from '../support/home';
import { commandsOfManual } from '../support/manual';
import { Releases } from '../support/release-directory';

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 45 * 60_000 });

const COMMANDS = commandsOfManual('operate/upgrade-debian.md', 'Upgrade from Debian 12 to 13').flat();
const REBOOT = COMMANDS.indexOf('sudo reboot');
const IN_DIARY = `docker exec ${containersOf('diary')} sh -c`;

test('apps, shares and backups survive the upgrade', { tag: ['@real', '@box', '@long'] }, ({ launchOptions }) =>
  withBackupDisk(
    launchOptions,
    'debian-12',
    async (boxes) => {
      const home = await installHome(boxes);
      const { server } = home;
      await server.run(`${IN_DIARY} 'echo written on 12 >/data/entry'`);
      await setUpBackups(server);
      const [backup] = JSON.parse(await server.run('hearth backup show -o json')).items;
      const diary = await server.run(`echo ${containersOf('diary')}`);
      expect(await server.run('hearth machine updates')).toMatch(/System: +Debian 12, .* 2028-06-30/);

      await upgrade(home);
      expect(await server.run('hearth machine updates')).toMatch(/System: +Debian 13, .* 2030-06-30/);
      expect(await server.run(`echo ${containersOf('diary')}`), 'the app was not recreated').toBe(diary);
      await expectWorking(home);
      await restore(home, backup.name);
      await test.step('a new user gets a share', async () => {
        await invite(home, home.anna, 'Cleo', []);
        await eventually(() => home.laptop.run(`${smbclient('cleo', 'cleo')} -c 'put letter.txt'`));
      });
      await test.step("Debian's own smb.conf gets the shares back", async () => {
        await server.run('cp /usr/share/samba/smb.conf /etc/samba/smb.conf');
        await server.reboot();
        await expectWorking(home);
      });
    },
    ['--mirror'],
  ),
);

async function upgrade(home: Home): Promise<void> {
  const { server, directory } = home;
  // Hearth's repository offers an older version, so apt only verifies it.
  const releases = new Releases(directory);
  await releases.add('0.1.0', '/bin/true');
  await server.copy(join(releases.out, 'hearth.sources'), '/etc/apt/sources.list.d/hearth.sources');
  await server.run("echo 'Defaults env_keep += DEBIAN_FRONTEND' >/etc/sudoers.d/test");
  await releases.serve(server, () => type(server, COMMANDS.slice(0, REBOOT)));
  await server.reboot();
  await expectWorking(home);
  await type(server, COMMANDS.slice(REBOOT + 1));
  expect(await server.run('dpkg --audit; apt list --upgradable 2>/dev/null | grep / || true')).toBe('');
  await releases.serve(server, async () => void (await server.run('apt-get --error-on=any update')));
}

/** Runs the commands, and accepts the default answer to each question. */
async function type(server: Box, commands: string[]): Promise<void> {
  for (const command of commands) await timed(command, () => server.run(`yes '' | { ${command}; }`));
}

async function restore({ server, laptop }: Home, backup: string): Promise<void> {
  await server.run(`${IN_DIARY} 'grep 12 /data/entry && rm /data/entry'`);
  await laptop.run(`${smbclient('ben', 'ben')} -c 'del letter.txt'; ${smbclient('ben', 'photos')} -c 'del letter.txt'`);
  for (const item of ['app/ben/diary', 'folder/ben/files', 'folder/photos'])
    await timed(`restore ${item}`, () => server.run(`hearth backup restore ${item} --backup ${backup} --yes`));
  await eventually(async () => expect(await server.run(`${IN_DIARY} 'cat /data/entry'`)).toBe('written on 12'));
  await expectShareWorking(laptop);
  expect(await laptop.run(`${smbclient('ben', 'photos')} -c 'get letter.txt -'`)).toContain(LETTER);
}
