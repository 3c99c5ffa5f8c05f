/** Everyday changes that pass through the Docker gate and the sandbox of the installed agent. */

import { expect, heading, test } from '../../../ui-api/dashboard/e2e/browser';
import { eventually, LETTER, press, smbclient } from '../../../ui-api/dashboard/e2e/household';
import { HAS_REAL_MACHINE, WEB_IMAGE } from '../../../ui-api/dashboard/e2e/real-machine';
import { t } from '../../../ui-api/dashboard/e2e/texts';
import { updateAndRollBack } from '../support/app-updates';
import { apply, containersOf, type Home, heals, timed, withInstalledHome } from '../support/home';
import { expectBinHiddenFromApp } from '../support/recycle-bin';

const IN_ALBUM = `docker exec ${containersOf('album')}`;
const GET_ALBUM = 'curl --fail --no-progress-meter --max-time 5 http://hearth.local:7359';

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 20 * 60_000 });

test('apps and people come and go', { tag: ['@real', '@box', '@long'] }, ({ launchOptions }) =>
  withInstalledHome(launchOptions, async (home) => {
    await timed('an app with a folder, files and a port', async () => {
      await installAlbum(home);
      await useAlbum(home, 'before');
    });
    await heals(home, 'reboot', home.server.reboot);
    await timed('the app works again', () => useAlbum(home, 'after'));
    await timed('the Machine screen shows the agent', () => expectAgentShown(home));
    await timed('the app is deleted with its data', () => deleteAlbum(home));
    await updateAndRollBack(home.server);
    await timed('an app never sees deleted files', () => expectBinHiddenFromApp(home.server));
    await timed('Ben is disabled and removed', () => removeBen(home));
  }),
);

async function installAlbum({ server }: Home): Promise<void> {
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'key' }, stringData: { key: 'sesame' } };
  await server.run(`echo '${JSON.stringify(secret)}' | hearth apply -f -`);
  const web = { image: `${WEB_IMAGE}:1`, expose: [8080], volumes: ['./data:/data'] };
  await apply(server, 'App', 'album', {
    slug: 'album',
    values: [{ name: 'KEY', valueFrom: { secretKeyRef: { name: 'key', key: 'key' } } }],
    compose: JSON.stringify({
      services: { web: { ...web, configs: ['greeting'], secrets: ['key'] } },
      configs: { greeting: { content: 'open ' } },
      secrets: { key: { environment: 'KEY' } },
    }),
    permissions: {
      folders: [{ folder: 'photos', path: '/photos', access: 'Write' }],
      ports: [{ name: 'direct', containerPort: 8080, hostPort: 7359 }],
    },
  });
}

async function useAlbum({ server, laptop }: Home, file: string): Promise<void> {
  await eventually(async () => expect(await laptop.run(GET_ALBUM)).toContain('Hello from sample'));
  await server.run('hearth wait app/album');
  await server.run(`${IN_ALBUM} sh -ec 'cat /greeting /run/secrets/key >/photos/${file}; echo >/data/${file}'`);
  const photos = smbclient('ben', 'photos');
  await eventually(async () => expect(await laptop.run(`${photos} -c 'get ${file} -'`)).toContain('open sesame'));
  await laptop.run(`${photos} -c 'put letter.txt ${file}'`);
  expect(await server.run(`${IN_ALBUM} cat /photos/${file}`)).toBe(LETTER);
  expect(await server.run('hearth logs app/album')).toContain('is listening on 8080');
}

async function expectAgentShown({ anna }: Home): Promise<void> {
  await anna.goto('/advanced/machine');
  await expect(anna.getByRole('main')).toContainText(
    new RegExp([t.machine.agent, t.machine.working, t.machine.lastHeard].join('.*')),
  );
  await expect(heading(anna)).toHaveText(t.machine.sentence);
}

async function deleteAlbum({ server, laptop }: Home): Promise<void> {
  const uid = await server.run("hearth get app/album -o 'jsonpath={.metadata.uid}'");
  const parts = `docker ps --all --quiet --filter name=album; find /var/lib/hearth/instances -path '*/${uid}*'`;
  expect(await server.run(parts)).toContain('/before');
  await server.run('hearth delete app/album --data --yes');
  await eventually(async () => expect(await server.run(parts)).toBe(''));
  await expect(laptop.run(GET_ALBUM)).rejects.toThrow('Failed to connect');
  expect(await laptop.run(`${smbclient('ben', 'photos')} -c 'get before -'`)).toContain(LETTER);
}

async function removeBen({ server, laptop, anna }: Home): Promise<void> {
  const connection = laptop.start(`${smbclient('ben', 'ben')} -c 'get letter.txt -; notify /'`);
  await connection.waitFor(/Dear/);
  await anna.goto('/people/ben');
  await press(anna, t.users.disable);
  await eventually(async () => expect(connection.hasEnded).toBe(true));
  await eventually(() => expect(laptop.run(`${smbclient('ben', 'ben')} -c ls`)).rejects.toThrow('ACCOUNT_DISABLED'));

  await press(anna, t.users.remove.open);
  await press(anna, t.users.remove.action('Ben'));
  await expect(heading(anna)).toHaveText(t.users.remove.done('Ben'));
  const everything = 'getent passwd; pdbedit --list; net conf list; docker ps --all --format {{.Names}}';
  await eventually(async () => expect(await server.run(everything)).not.toMatch(/(\b|_)ben(\b|_)/));
  const kept = (await anna.getByRole('main').getByText(/^\//).allTextContents()).join(' ');
  expect(await server.run(`find ${kept} -name letter.txt -exec cat {} +`)).toBe(LETTER);
}
