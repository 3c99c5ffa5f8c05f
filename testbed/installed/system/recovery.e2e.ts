/** An agent that cannot start: the household sees what to do, at the usual address. */

import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { DASHBOARD, eventually } from '../../../ui-api/dashboard/e2e/household';
import { HAS_REAL_MACHINE } from '../../../ui-api/dashboard/e2e/real-machine';
import { heals, timed, withInstalledHome } from '../support/home';

const SETTINGS = '/etc/hearth/hearth.toml';

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 15 * 60_000 });

test('a crash loop leads to the recovery page', { tag: ['@real', '@box', '@long'] }, ({ launchOptions }) =>
  withInstalledHome(launchOptions, async (home) => {
    const { server, anna } = home;
    const restarts = {
      'behind the proxy': () => server.run('systemctl restart --no-block hearth-agent'),
      'after a reboot': server.reboot,
    };
    for (const [name, restart] of Object.entries(restarts)) {
      await server.run(`echo 'not a setting' >${SETTINGS}`);
      await timed(`recovery page ${name}`, async () => {
        await restart();
        await eventually(async () => expect(await (await anna.goto(DASHBOARD))?.text()).toContain('needs attention'));
      });
      const advice = await anna.getByText('systemctl start').textContent();
      await heals(home, 'advice followed', () => server.run(`rm ${SETTINGS}; ${advice?.replaceAll('sudo ', '')}`));
    }
  }),
);
