/** The files, a further page and the own address of an app on a joined machine, by the command line and curl. */
import { expect } from '../../../ui-api/dashboard/e2e/browser';
import { WEB_IMAGE } from '../../../ui-api/dashboard/e2e/real-machine';
import type { Box } from './box';
import { apply, containersOf, expectStatus } from './home';
import type { Machines } from './machines';
import { eventually, quote } from './real-apps/home';
import { openStream, STREAM_PATH, STREAMING } from './streams';

type Home = Machines<'attic'>;

const inWiki = (server: Box, script: string, service = 'web') =>
  server.run(`hearth exec wiki --service ${service} -- sh -ec ${quote(script)} </dev/null`);

const expectAnswer = (laptop: Box, request: string, answer: RegExp) =>
  eventually(async () => expect(await laptop.run(`curl -sSi --max-time 20 ${request}`)).toMatch(answer));

/** The other steps use this app. */
export async function startWiki({ server, laptop }: Home): Promise<void> {
  const image = `${WEB_IMAGE}:1`;
  const web = { image, expose: [8080], environment: { NAME: 'wiki' }, volumes: ['./data:/data'] };
  const admin = { image, environment: { NAME: 'admin', PORT: '8081' } };
  const compose = JSON.stringify({ services: { web, admin } });
  await apply(server, 'App', 'wiki', { slug: 'wiki', mainService: 'web', node: 'attic', compose });
  await expectStatus(server, 'app/wiki', 'Ready');
  await expectAnswer(laptop, 'http://wiki.local', /Hello from wiki/);
}

export async function editFile({ server, machines: { attic } }: Home): Promise<void> {
  await inWiki(server, 'cd /data; echo level=info >wiki.ini; chmod 664 wiki.ini; chown 70:71 wiki.ini');
  const expectFile = async (text: string) => {
    expect(await server.run('hearth files read wiki:/data/wiki.ini')).toBe(text);
    expect(await attic.run('cat /var/lib/hearth/instances/*/data/data/wiki.ini')).toBe(text);
    expect(await inWiki(server, 'stat -c %u:%g:%a /data/wiki.ini; cat /data/wiki.ini')).toBe(`70:71:664\n${text}`);
  };
  expect(await server.run('hearth files list wiki:')).toContain('web mounts data/ at /data');
  expect(await server.run('hearth files list wiki:data')).toBe('11 B  data/wiki.ini');
  await expectFile('level=info');

  await server.run(`echo 'sed -i s/info/debug/ "$1"' >/root/editor`);
  expect(await server.run("VISUAL= EDITOR='sh /root/editor' hearth files edit wiki:data/wiki.ini")).toContain('saved');
  await expectFile('level=debug');
  expect(await server.run('hearth files edit wiki:data/wiki.ini --undo')).toContain('saved');
  await expectFile('level=info');
}

export async function addAndRemovePage({ server, laptop }: Home): Promise<void> {
  const names = () => server.run('hearth get mdnsnames -o json');
  await server.run("hearth set app/wiki 'pages[admin].service=admin' 'pages[admin].port=8081'");
  await expectAnswer(laptop, 'http://wiki-admin.local', /Hello from admin/);
  expect(await names()).toContain('wiki-admin.local');

  await server.run("hearth set app/wiki 'pages[admin]-'");
  // A name that is no longer found would not show that the proxy has closed the page.
  await expectAnswer(laptop, '--connect-to ::hearth.local: http://wiki-admin.local', /^HTTP\/1.1 404/);
  await eventually(async () => expect(await names()).not.toContain('wiki-admin.local'));
  await expectStatus(server, 'app/wiki', 'Ready');
  await expectAnswer(laptop, 'http://wiki.local', /Hello from wiki/);
}

export async function callOwnAddress({ server, laptop }: Home): Promise<void> {
  await server.run('hearth set app/wiki access.who=Household');
  await expectAnswer(laptop, 'http://wiki.local', /^HTTP\/1.1 401/);
  // The hosts file follows the answer, so that a failure shows it.
  const call = 'timeout 5 wget -O - http://wiki.local/ 2>&1 || cat /etc/hosts';
  for (const service of ['web', 'admin']) {
    await eventually(async () => expect(await inWiki(server, call, service), service).toContain('Hello from wiki'));
  }
}

export async function closeConnections({ server, laptop, machines: { attic } }: Home): Promise<void> {
  for (const [name, apps] of [['feed', []] as const, ['reader', ['feed']] as const]) {
    const compose = JSON.stringify({ services: { web: { image: `${WEB_IMAGE}:1`, expose: [8080], ...STREAMING } } });
    await apply(server, 'App', name, { slug: name, mainService: 'web', node: 'attic', compose, permissions: { apps } });
    await expectStatus(server, `app/${name}`, 'Ready');
  }
  const download = (app: string) => openStream(laptop, `curl --silent --no-buffer http://${app}.local${STREAM_PATH}`);
  const call = `docker exec ${containersOf('reader')} wget -q -O - http://feed.local${STREAM_PATH}`;
  const granted = await openStream(attic, call);
  await server.run('hearth set app/reader permissions.apps-');
  await granted.expectEnded();
  await server.run('hearth wait app/reader');

  // Opened only now, because a changed grant replaces the app's container.
  const bystander = await download('reader');
  const anonymous = await download('feed');
  await server.run('hearth set app/feed access.who=Household');
  await anonymous.expectEnded();
  await bystander.expectOpen();
  await server.run('hearth delete app/reader app/feed --yes');
}
