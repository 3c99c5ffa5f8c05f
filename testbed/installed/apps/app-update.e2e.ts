/** Updates of an app with the installed package, where the agent copies and restores its data. */

import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { eventually } from '../../../ui-api/dashboard/e2e/household';
import { docker, HAS_REAL_MACHINE, WEB_IMAGE } from '../../../ui-api/dashboard/e2e/real-machine';
import { run } from '../../../ui-api/dashboard/e2e/server';
import type { Box } from '../support/box';
import { applyApp, containersOf, timed, withInstalledHome } from '../support/home';

const IN_NOTES = `docker exec ${containersOf('notes')} sh -ec`;
const WRITE =
  'cd /data; mkdir -m 2750 own; echo old >own/note; ln own/note same; ln -s /etc link; chown -R 999:999 own';
const READ = 'echo version $SAMPLE_VERSION; cd /data; stat -c "%N %a %u %h %Y" * own/*; cat own/note';

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 10 * 60_000 });

test('an app is updated and rolled back with its data', { tag: ['@real', '@box', '@long'] }, ({ launchOptions }) =>
  withInstalledHome(launchOptions, async ({ server }) => {
    const image = `${WEB_IMAGE}:2`;
    const read = () => server.run(`${IN_NOTES} '${READ}'`);
    await docker('pull', image);
    await server.load(image);
    await applyApp(server, 'notes');
    await server.run(`hearth wait app/notes; ${IN_NOTES} '${WRITE}'`);
    const before = await read();

    await timed('a version destroys the data, and the power fails', async () => {
      await applyApp(server, 'notes', { image, command: ['sh', '-c', 'rm -rf /data/*; touch /data/lost; exit 1'] });
      await eventually(() => server.run('find /var/lib/hearth/instances -name lost | grep .'));
      await server.cut();
      await server.boot();
      await expectPhase(server, 'RolledBack');
      await eventually(async () => expect(await read()).toBe(before));
    });
    await timed('an update', async () => {
      await applyApp(server, 'notes', { image, command: ['sh', '-c', 'echo new >/data/own/note; exec web'] });
      await expectPhase(server, 'Succeeded');
      expect(await read()).toMatch(/version 2.*new/s);
    });
    await timed('its rollback', async () => {
      await server.run('hearth rollback notes --yes');
      expect(await read()).toBe(before);
    });
    await timed('a tag is pushed again, found and installed', () => followTag(server));
  }),
);

/** The server's container cannot reach a registry on the loopback address, so it asks Docker through the gate. */
async function followTag(server: Box): Promise<void> {
  const latest = '127.0.0.1:5000/wiki:latest';
  const push = (version: number) =>
    server.run(`docker tag ${WEB_IMAGE}:${version} ${latest}; docker push ${latest}; docker rmi ${latest}`);
  const settings = { version: '0.1', storage: { inmemory: {} }, http: { addr: '127.0.0.1:5000' } };
  await server.copy(await run('which', ['docker-registry']), '/root/registry');
  await server.run(
    `echo '${JSON.stringify(settings)}' >/root/registry.yml; systemd-run /root/registry serve /root/registry.yml`,
  );
  await eventually(() => push(1));
  await applyApp(server, 'wiki', { image: latest });
  await server.run('hearth wait app/wiki');
  const pulled = await server.run(`docker inspect --format {{.Id}} ${latest}`);
  await push(2);
  await server.run(`docker tag ${pulled} ${latest}; hearth upgrade`);
  expect(await server.run("hearth get app/wiki -o 'jsonpath={.status.available}'")).toContain('sha256:');
  await server.run('hearth upgrade wiki --yes');
  expect(await server.run(`docker exec ${containersOf('wiki')} sh -c 'echo $SAMPLE_VERSION'`)).toBe('2');
}

/** After a boot the server has to start, and then Docker may wait a minute before it restarts a crashed container. */
function expectPhase(server: Box, phase: string): Promise<void> {
  return expect(async () =>
    expect(await server.run("hearth get app/notes -o 'jsonpath={.status.update.phase}'")).toBe(phase),
  ).toPass({ intervals: [200, 500], timeout: 120_000 });
}
