/** The installed package, whose server sees the machine only through the agent, notices a bad disk and says so. */
import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { DASHBOARD, eventually } from '../../../ui-api/dashboard/e2e/household';
import { HAS_REAL_MACHINE } from '../../../ui-api/dashboard/e2e/real-machine';
import { serverText } from '../../../ui-api/dashboard/e2e/texts';
import { apply, applyApp, expectStatus, installHome, timed, withBoxes } from '../support/home';
import { addressOf } from '../support/real-apps/home';

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 15 * 60_000 });

test('a read-only disk is an issue and a gate', { tag: ['@real', '@box', '@long'] }, ({ launchOptions }) =>
  withBoxes(launchOptions, [], async (boxes) => {
    const { server } = boxes;
    const { anna } = await installHome(boxes);
    await server.run('mkdir /mnt/tank; mount -t tmpfs -o size=1g,mode=755 tank /mnt/tank');
    await apply(server, 'Folder', 'films', { path: '/mnt/tank' });
    await expectStatus(server, 'folder/films', 'NeedsYou ApprovalRequired');
    await server.run('hearth agent approve folder/films --yes; hearth share films --write anna');
    await applyApp(server, 'monitor');
    await expectStatus(server, 'app/monitor', 'Ready');
    await expectStatus(server, 'share/films', 'Ready');

    await timed('only the channel of an admin reaches an app of the machine', async () => {
      const url = `http://${await addressOf(server)}:${await server.run("hearth get app/monitor -o 'jsonpath={.status.port}'")}`;
      await server.run(`hearth notify add alive --heartbeat ${url}`);
      await expect(server.run(`hearth notify add hook -n ben --webhook ${url}`)).rejects.toThrow('only admins');
      // Hearth keeps a channel whose test failed, and would later report it as a health issue.
      await server.run('hearth delete notificationchannel/hook -n ben');
    });

    await timed('Home shows the disk, and an app that would write to it is refused', async () => {
      await server.run('mount -o remount,ro /mnt/tank');
      await expect(server.run('hearth doctor')).rejects.toThrow();
      await anna.goto(DASHBOARD);
      await expect(anna.getByText(serverText('TitlePlaceReadOnly', { place: 'at /mnt/tank' })).first()).toBeVisible({
        timeout: 90_000,
      });
      const permissions = { folders: [{ folder: 'films', path: '/films', access: 'Write' }] };
      const app = { compose: 'services: { web: { image: example/player } }', permissions };
      await expect(apply(server, 'App', 'player', app)).rejects.toThrow('blocked by the health issue data-disk-writes');
    });

    await timed('it ends by itself', async () => {
      await server.run('mount -o remount,rw /mnt/tank');
      await eventually(async () => expect(await server.run('hearth health --all')).toContain('Resolved:'));
    });

    await timed('the usage of an app and of the machine is recorded', () =>
      eventually(async () => {
        const { machine, items } = JSON.parse(await server.run('hearth top --last hour -o json'));
        expect(machine.history.series.processors.some((value: number | null) => value)).toBe(true);
        expect(items[0].averages.memoryBytes).toBeGreaterThan(10_000);
        expect(items[0].averages.sentBytesPerSecond).toBeDefined();
      }),
    );
  }),
);
