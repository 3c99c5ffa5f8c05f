/**
 * Updates of Gitea and PostgreSQL are tested on a copy, while clients keep using the app.
 *
 * It needs the images of `testbed/images/real-apps.sh`.
 */
import { expect, test } from '../../../ui-api/dashboard/e2e/playwright';
import type { Box } from '../support/box';
import { exec, PATIENCE } from '../support/freeze/programs';
import { timed } from '../support/home';
import { acknowledged, Clients, isServed, missing } from '../support/maintenance/clients';
import { composeGitea, FORGE, getLocally, IMAGES, installGitea, listUploads } from '../support/maintenance/gitea';
import { deriveImage, type Home, patiently, readRun, readStatus, withSecondDisk } from '../support/maintenance/home';

const LONG = { tag: ['@real', '@box', '@long'] };
const CLIENTS = 2;
const PAGE_SIZE = 30;
const CRASHING_IMAGE = 'gitea/gitea:1.25.5-crashing';
const CONTAINER = `hearth_household_${FORGE}-web`;

test.skip(!process.env.HEARTH_TEST_REAL_APPS, 'needs the images of `testbed/test --box` or `--long`');
test.describe.configure({ timeout: 30 * 60_000 });

test('a broken update is caught on a copy, and a good one is installed', LONG, ({ launchOptions }) =>
  withSecondDisk(launchOptions, async (home) => {
    const { server, laptop, address } = home;
    const token = await timed('Gitea is installed', () => installGitea(server, PAGE_SIZE, CLIENTS));
    await deriveImage(server, IMAGES.new, CRASHING_IMAGE, 'ENTRYPOINT ["false"]');
    const run = await readRun(server, CONTAINER);
    const clients = new Clients(laptop, { program: 'gitea', app: FORGE, address, count: CLIENTS, token });
    try {
      await clients.waitUntilServed();
      await timed('the broken version fails its trial', async () => {
        await expect(tryUpdate(server, CRASHING_IMAGE)).rejects.toThrow("failed on a copy of the app's data");
        await expectNoCopy(server);
      });
      await timed('the good version passes its trial', () => tryUpdate(server, IMAGES.new));
      await timed('the copy has the data, and is isolated', () => inspectCopy(home, token));
      await clients.waitUntilServed();
    } finally {
      await clients.stop();
    }
    expect(clients.since().filter((exchange) => !isServed(exchange))).toEqual([]);
    expect(await readRun(server, CONTAINER), 'the app never restarted').toBe(run);

    await timed('the update is installed', () => server.run(`hearth upgrade ${FORGE} --accept ${PATIENCE}`));
    expect(await getLocally(server, 'version')).toContain('1.25.5');
    expect(await getLocally(server, 'repos/search')).not.toContain('only-in-the-copy');
    expect(missing(acknowledged(clients.since()), await listUploads(server)), 'acknowledged but lost').toEqual([]);
    await expectNoCopy(server);
  }),
);

const tryUpdate = (server: Box, image: string) =>
  server.run(
    `hearth upgrade ${FORGE} --compose - --try --yes ${PATIENCE} <<'END'\n${composeGitea(image, PAGE_SIZE)}\nEND`,
  );

const expectNoCopy = (server: Box) =>
  patiently(async () => expect(await server.run("docker ps --all --format '{{.Names}}'")).not.toContain('-trial-'));

async function inspectCopy({ server, laptop, address }: Home, token: string): Promise<void> {
  const host = new URL(await readStatus(server, `app/${FORGE}`, 'update.trial.url')).hostname;
  const inCopy = (script: string) => exec(server, host.replace(/\.local$/, ''), 'web', script);
  const api = `curl -fsS -H 'Authorization: token ${token}' 127.0.0.1:3000/api/v1`;
  expect(await inCopy(`${api}/version`)).toContain('1.25.5');
  expect(await inCopy(`${api}/repos/anna/notes/issues/1/assets`)).toContain('.txt');
  await inCopy(`${api}/user/repos --json '{"name": "only-in-the-copy"}'`);

  const liveAddresses = `docker inspect --format '{{range .NetworkSettings.Networks}}{{.IPAddress}} {{end}}' ${CONTAINER}`;
  const [liveAddress] = (await server.run(liveAddresses)).split(' ');
  for (const target of [`${liveAddress}:3000`, `${address}:80`]) {
    await server.run(`curl --silent --max-time 5 --output /dev/null ${target}`);
    const result = await inCopy(`curl --silent --max-time 5 --output /dev/null ${target} || echo unreachable`);
    expect(result, target).toBe('unreachable');
  }
  const anonymous = `curl --silent --output /dev/null --write-out '%{http_code}' --header 'Host: ${host}' ${address}`;
  expect(await laptop.run(anonymous)).toMatch(/^(30\d|401)$/);
}
