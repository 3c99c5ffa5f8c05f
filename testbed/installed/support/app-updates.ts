/** Updates of an app with the installed package, where the agent copies and restores its data. */

import { expect } from '../../../ui-api/dashboard/e2e/browser';
import { eventually } from '../../../ui-api/dashboard/e2e/household';
import { docker, WEB_IMAGE } from '../../../ui-api/dashboard/e2e/real-machine';
import { run } from '../../../ui-api/dashboard/e2e/server';
import type { Box } from './box';
import { applyApp, containersOf, timed } from './home';

const IN_NOTES = `docker exec ${containersOf('notes')} sh -ec`;
const WRITE =
  'cd /data; mkdir -m 2750 own; echo old >own/note; ln own/note same; ln -s /etc link; chown -R 999:999 own';
const READ = 'echo version $SAMPLE_VERSION; cd /data; stat -c "%N %a %u %h %Y" * own/*; cat own/note';

export async function updateAndRollBack(server: Box): Promise<void> {
  const image = `${WEB_IMAGE}:2`;
  const read = () => server.run(`${IN_NOTES} '${READ}'`);
  await docker('pull', image);
  await server.load(image);
  await applyApp(server, 'notes');
  await server.run(`hearth wait app/notes; ${IN_NOTES} '${WRITE}'`);
  const before = await read();

  await timed('an update', async () => {
    await applyApp(server, 'notes', { image, command: ['sh', '-c', 'echo new >/data/own/note; exec web'] });
    await expectUpdate(server, 'Succeeded');
    expect(await read()).toMatch(/version 2.*new/s);
  });
  await timed('its rollback', async () => {
    await server.run('hearth rollback notes --yes');
    expect(await read()).toBe(before);
  });
  await timed('a tag is pushed again, found and installed', () => followTag(server));
}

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

export function expectUpdate(server: Box, phase: string): Promise<void> {
  const read = "hearth get app/notes -o 'jsonpath={.status.update.phase}'";
  return eventually(async () => expect(await server.run(read)).toBe(phase));
}
