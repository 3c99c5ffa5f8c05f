/** The executable alone, as `cargo install` leaves it, on a machine that has Docker and no image of Caddy. */

import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { eventually } from '../../../ui-api/dashboard/e2e/household';
import { docker, HAS_REAL_MACHINE, WEB_IMAGE } from '../../../ui-api/dashboard/e2e/real-machine';
import { BINARY } from '../../../ui-api/dashboard/e2e/server';
import { applyApp, withBoxes } from '../support/home';

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 10 * 60_000 });

test('the executable alone runs an app', { tag: ['@real', '@box', '@long'] }, ({ launchOptions }) =>
  withBoxes(launchOptions, [], async ({ server, laptop }) => {
    const images = () => server.run('hearth get images');
    await server.copy(BINARY, '/usr/local/bin/hearth');
    await docker('pull', `${WEB_IMAGE}:1`);
    await server.load(`${WEB_IMAGE}:1`);
    await server.run('systemd-run hearth serve');

    await test.step('without a Caddy, it pulls the official image', () =>
      eventually(async () => expect(await images()).toMatch(/caddy:2\.\d+\.\d+/)));
    await test.step('a Caddy on the machine needs no registry', async () => {
      await server.copy(process.env.HEARTH_TEST_CADDY ?? '', '/tmp/caddy');
      await server.run('mv /tmp/caddy /usr/local/bin');
      await applyApp(server, 'notes');
      await eventually(() =>
        laptop.run('curl --fail --no-progress-meter --max-time 5 http://notes.local | grep Hello'),
      );
      await eventually(async () => expect(await images()).not.toContain('caddy:2.'));
    });
  }),
);
