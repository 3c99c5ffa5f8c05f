/**
 * Apps on a joined machine, used from a laptop: their names, the sign-in, their own calls and their ports. Gitea calls
 * public servers, so the boxes must have no way out.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { DASHBOARD, setUp, signIn } from '../../../ui-api/dashboard/e2e/household';
import { WEB_IMAGE } from '../../../ui-api/dashboard/e2e/real-machine';
import type { Box } from '../support/box';
import { apply, applyApp, containersOf, expectStatus, SERVER_DATA, timed } from '../support/home';
import { addAndRemovePage, callOwnAddress, closeConnections, editFile, startWiki } from '../support/joined-app';
import { addressOf, cutOff, type Machines, reconnect, withMachines } from '../support/machines';
import { openGitea } from '../support/real-apps/gitea';
import { curl, eventually, provideImage, quote } from '../support/real-apps/home';

type Home = Machines<'attic'>;

/** Echoes a WebSocket, and answers other requests with the checksum of their body. */
const ECHO = String.raw`size=0
while read -r line && line=$(echo "$line" | tr -d '\r') && [ -n "$line" ]; do
  case $line in Upgrade:*) size=all ;; Content-Length:*) size=$(echo "$line" | tr -cd 0-9) ;; esac
done
[ $size = all ] && printf 'HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n' && exec cat
printf 'HTTP/1.0 200 OK\r\n\r\n%s' "$(head -c $size | md5sum)"`;
const HOME_PORT = { name: 'game', containerPort: 8080, hostPort: 9000, reach: 'Home' };

test.skip(!process.env.HEARTH_TEST_REAL_APPS, 'needs the images of `testbed/test --box` or `--long`');
test.describe.configure({ timeout: 40 * 60_000 });

function declare(server: Box, name: string, spec: object, service: object = {}): Promise<string> {
  const web = { image: `${WEB_IMAGE}:1`, expose: [8080], environment: { NAME: name }, ...service };
  const compose = JSON.stringify({ services: { web } });
  return apply(server, 'App', name, { slug: name, mainService: 'web', node: 'attic', compose, ...spec });
}

const expectPage = (laptop: Box, url: string, text: string) =>
  eventually(async () => expect(await laptop.run(`curl -sSk --max-time 20 ${url}`)).toContain(text));

const portOf = (server: Box, app: string) => server.run(`hearth get route/${app} -o 'jsonpath={.spec.port}'`);

async function openApps({ server, laptop, machines: { attic } }: Home): Promise<void> {
  for (const name of ['friend', 'stranger']) await applyApp(server, name);
  await declare(server, 'notes', { permissions: { apps: ['friend'], ports: [HOME_PORT] } });
  await declare(server, 'hub', { mainPort: 8080, permissions: { hostNetwork: true } });
  await expectStatus(server, 'app/hub', '(NeedsYou|Ready)');
  await attic.run('hearth agent approve container/household/hub-web --yes');
  await expectPage(laptop, 'http://hub.local', 'Hello from hub');
  for (const url of ['http://notes.local', 'https://notes.local', `hearth.local:${await portOf(server, 'notes')}`]) {
    await expectPage(laptop, url, 'Hello from notes');
  }
}

async function sendStreams({ server, laptop }: Home): Promise<void> {
  const entrypoint = ['nc', '-ll', '-p', '8080', '-e', 'sh', '-c', ECHO.split('$').join('$$')];
  await declare(server, 'echo', {}, { entrypoint, healthcheck: { disable: true } });
  await expectStatus(server, 'app/echo', 'Ready');
  const sum = await laptop.run('head -c 128M /dev/urandom | tee /root/film | md5sum');
  expect(await laptop.run('curl -sS --header Expect: --upload-file /root/film http://echo.local')).toBe(sum);
  const talk = String.raw`exec 3<>/dev/tcp/echo.local/80
    printf 'GET / HTTP/1.1\r\nHost: echo.local\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n' >&3
    sed -u '/^\r$/q' <&3; echo ping >&3; head -1 <&3`;
  expect(await laptop.run(`timeout 60 bash -c ${quote(talk)}`)).toMatch(/^HTTP\/1.1 101.*ping$/s);
}

async function callOtherApps({ server, machines: { attic } }: Home): Promise<void> {
  const [notes, main] = [containersOf('notes'), await addressOf(server)];
  await server.run('hearth set app/friend access.who=Household');
  await eventually(() => attic.run(`docker exec ${notes} wget -qO- http://friend.local | grep Hello`));
  const gateway = await attic.run(`docker exec ${notes} grep friend.local /etc/hosts | cut -f1`);
  const status = (address: string, url: string) =>
    attic.run(`nsenter --net --target $(docker inspect --format '{{.State.Pid}}' ${notes}) \
      curl -sk --max-time 30 --output /dev/null --write-out '%{http_code}' --connect-to ::${address}: ${url} || true`);
  // The address of the first machine is no way around the rules.
  for (const address of [gateway, main]) {
    for (const scheme of ['http', 'https']) {
      const answers = [];
      for (const host of ['notes', 'friend', 'stranger', 'hub', 'hearth']) {
        answers.push(await status(address, `${scheme}://${host}.local`));
      }
      expect(answers, `${scheme} at ${address}`).toEqual(['200', '200', '403', '403', '403']);
    }
  }
  expect(await status(main, `${main}:${await portOf(server, 'stranger')}`)).toBe('000');
}

async function usePort({ server, laptop, machines: { attic } }: Home): Promise<void> {
  const url = `http://${await addressOf(attic)}:${HOME_PORT.hostPort}`;
  await expectPage(laptop, url, 'Hello from notes');
  // The address of a proxy is not at home.
  await apply(server, 'HomeNetwork', 'home', { proxies: [await addressOf(laptop)] });
  await eventually(() => laptop.run(`! curl -s --max-time 5 ${url}`));
  await expectPage(server, url, 'Hello from notes');
  await apply(server, 'HomeNetwork', 'home', { proxies: [] });
  await expectPage(laptop, url, 'Hello from notes');
}

async function useGitea(home: Home): Promise<void> {
  const { server, laptop, browser, machines } = home;
  const compose = readFileSync(join(import.meta.dirname, '../../../charts/packages/gitea/compose.yaml'), 'utf8');
  const image = compose.match(/image: (\S+)/)?.[1] ?? '';
  await provideImage(machines.attic, 'gitea', 1, image);
  const output = await server.run('hearth install gitea --node attic --yes --timeout 10m');
  const [password, portsHost] = [output.match(/^Password: +(\S+)/m)?.[1], await addressOf(machines.attic)];
  const session = await openGitea({ ...home, id: 'gitea', password, portsHost });
  await session.add('first');
  const repositories = await curl(laptop, '--user', `admin:${password}`, 'http://gitea.local/api/v1/user/repos');
  expect(repositories).toContain(`@${portsHost}:2222/`);
  expect(await server.run('hearth logs app/gitea')).toContain('/api/v1/user/repos');
  expect(await server.run('head -c 3M /dev/zero | hearth exec gitea -- wc -c')).toBe('3145728');

  const before = await session.version();
  await provideImage(machines.attic, 'gitea', 2, 'gitea/gitea:next');
  await server.run(`printf %s ${quote(compose.replace(image, 'gitea/gitea:next'))} >/root/next.yaml
    hearth upgrade gitea --compose /root/next.yaml --yes`);
  expect(await session.version()).not.toBe(before);
  expect(await session.list()).toEqual(['first']);

  // Anna signs in for the proxy, and then Gitea calls the issuer.
  await server.run('hearth set app/gitea access.who=Household');
  await expectPage(laptop, '--include http://gitea.local', 'HTTP/1.1 401');
  await setUp(home, DASHBOARD, await server.run(`cat ${SERVER_DATA}/setup-code`));
  const page = await (await browser.newContext()).newPage();
  await page.goto('http://gitea.local/user/login');
  await signIn(page, 'Anna');
  await page.getByRole('link', { name: 'Sign in with Hearth' }).click();
  await eventually(() => expect(page).toHaveTitle(/^anna - Dashboard/i));
}

async function loseMachine({ laptop, machines: { attic } }: Home): Promise<void> {
  const rules = 'iptables -w -t mangle -S hearth-home; iptables -w -t nat -S hearth-apps';
  const before = await attic.run(rules);
  await cutOff(attic);
  const first = await timed('the first visitor gets a page', () => laptop.run('curl -sSi -m 60 http://notes.local'));
  expect(first).toMatch(/^HTTP\/1.1 503.*notes cannot be reached/s);
  await attic.reboot();
  await eventually(async () => expect(await attic.run(rules)).toBe(before));
  await reconnect(attic);
  await expectPage(laptop, 'http://notes.local', 'Hello from notes');
}

test('apps on a joined machine answer as usual', { tag: ['@real', '@box', '@long'] }, ({ launchOptions }) =>
  withMachines(launchOptions, ['attic'], async (home) => {
    await timed('they answer at their names and ports', () => openApps(home));
    await timed('an upload and a WebSocket pass', () => sendStreams(home));
    await timed('an app calls only what it was granted', () => callOtherApps(home));
    await timed('a granted port answers only at home', () => usePort(home));
    await timed('an app with two services starts', () => startWiki(home));
    await timed('a file of it is edited and put back', () => editFile(home));
    await timed('a further page answers until it is removed', () => addAndRemovePage(home));
    await timed('it calls its own address without the sign-in', () => callOwnAddress(home));
    await timed('connections end with their access', () => closeConnections(home));
    await timed('Gitea is used, updated and entered with the sign-in', () => useGitea(home));
    await timed('the machine is cut off, rebooted and returned', () => loseMachine(home));
    await timed('the rules for calls still hold', () => callOtherApps(home));
  }),
);
