/** What an app and the server can reach from inside their containers. Every probe also runs where it must succeed. */

import { expect } from '../../../ui-api/dashboard/e2e/browser';
import { eventually } from '../../../ui-api/dashboard/e2e/household';
import { WEB_IMAGE } from '../../../ui-api/dashboard/e2e/real-machine';
import type { Box } from './box';
import { applyApp, containersOf, SERVER_DATA } from './home';

const RAW_DOCKER = '/run/docker.sock';
const GATE = '/run/hearth/docker.sock';
const AGENT = '/run/hearth/agent.sock';
const CADDY_ADMIN = '/var/lib/hearth/instances/caddy/data/run/admin.sock';
const NO_ANSWER = '000';

/** Takes the arguments of curl, and returns the HTTP status. */
type Probe = (request: string) => Promise<string>;

const inspect = (container: string, format: string) => `$(docker inspect --format '${format}' ${container})`;
const processOf = (container: string) => `/proc/${inspect(container, '{{.State.Pid}}')}`;
const addressOf = (container: string, field = 'IPAddress') =>
  inspect(container, `{{range .NetworkSettings.Networks}}{{.${field}}}{{end}}`);
const through = (socket: string, path = '/') => `--unix-socket ${socket} http://localhost${path}`;

export async function probeFromApp(box: Box): Promise<void> {
  const app = containersOf('diary');
  const fromHost = probeWith(box, 'curl');
  const fromApp = await probeInside(box, app, '/data');
  await applyApp(box, 'notes');
  await eventually(async () => expect(await fromApp(`${addressOf(app)}:8080`), 'its own page').toBe('200'));

  const targets = [
    `${addressOf(containersOf('notes'))}:8080`,
    `--insecure https://${addressOf('hearth-server')}:8420`,
    ...[RAW_DOCKER, GATE, AGENT, CADDY_ADMIN].map((socket) => through(socket)),
  ];
  await Promise.all(
    targets.map(async (target) => {
      await eventually(async () => expect(await fromHost(target), `${target} from the host`).toMatch(/^[2-4]\d\d$/));
      expect(await fromApp(target), `${target} from the app`).toBe(NO_ANSWER);
    }),
  );
  expect(await listSockets(box, app)).toEqual([]);

  // The app reaches Caddy as a proxy, which refuses it, and not at the usual port of its admin API.
  const host = addressOf(app, 'Gateway');
  await eventually(async () => expect(await fromHost('--header Host:notes.local localhost')).toBe('200'));
  await eventually(async () => expect(await fromApp(`--header Host:notes.local ${host}`)).toBe('403'));
  expect(await fromApp(`${host}:2019`)).toBe(NO_ANSWER);
}

export async function probeFromServer(box: Box): Promise<void> {
  const fromHost = probeWith(box, 'curl');
  const fromServer = await probeInside(box, 'hearth-server', SERVER_DATA);
  const status = await box.run(`cat ${processOf('hearth-server')}/status`);
  for (const line of [/^Uid:\t[1-9]/m, /^CapBnd:\t0+$/m, /^NoNewPrivs:\t1/m]) expect(status).toMatch(line);

  const sockets = await listSockets(box, 'hearth-server');
  expect(sockets).toContain(await box.run(`stat --format %d:%i ${GATE}`));
  expect(sockets).not.toContain(await box.run(`stat --format %d:%i ${RAW_DOCKER}`));

  const app = `/containers/${await box.run(`docker inspect --format {{.Id}} ${containersOf('diary')}`)}`;
  expect(await fromServer(through(GATE, `/v1.41${app}/json`))).toBe('200');
  const container = (HostConfig: object) => ({ Image: `${WEB_IMAGE}:1`, HostConfig });
  const attacks = {
    [`${app}/exec`]: { Cmd: ['id'] },
    '/containers/create?name=privileged': container({ Privileged: true }),
    '/containers/create?name=host-root': container({ Binds: ['/:/host'] }),
  };
  for (const [path, body] of Object.entries(attacks)) {
    const request = (socket: string) => `--json '${JSON.stringify(body)}' ${through(socket, `/v1.41${path}`)}`;
    expect(await fromServer(request(GATE)), `${path} through the gate`).toBe('403');
    expect(await fromHost(request(RAW_DOCKER)), `${path} without the gate`).toBe('201');
  }
  await box.run(`docker run --detach --name foreign ${WEB_IMAGE}:1`);
  const command = `--header Upgrade:hearth-command --json '{"words":["true"],"hasInput":false,"hasTerminal":false}'`;
  const run = (name: string) => fromServer(`${command} ${through(GATE, `/v1.41/containers/${name}/command`)}`);
  expect(await run(inspect(containersOf('diary'), '{{.Id}}'))).toBe('101');
  for (const name of ['hearth-system_caddy', 'hearth-server', 'foreign']) expect(await run(name), name).toBe('403');
  await box.run(`docker rm --force foreign privileged host-root; rm -r ${SERVER_DATA}/probe`);
}

function probeWith(box: Box, curl: string): Probe {
  return (request) =>
    box.run(
      `${curl} --silent --connect-timeout 2 --max-time 30 --output /dev/null --write-out '%{http_code}' ${request} || true`,
    );
}

/** Copies curl and its libraries to a writable directory of the container, as an intruder would. */
async function probeInside(box: Box, container: string, writable: string): Promise<Probe> {
  const directory = `${writable}/probe`;
  await box.run(`
    target=${processOf(container)}/root${directory}
    install -D -t $target /usr/bin/curl $(ldd /usr/bin/curl | grep -o '/[^ ]*')
    mv $target/ld-linux* $target/loader`);
  return probeWith(box, `docker exec ${container} ${directory}/loader --library-path ${directory} ${directory}/curl`);
}

/** Device and inode of every socket in the container, whatever its path. */
async function listSockets(box: Box, container: string): Promise<string[]> {
  const found = await box.run(`
    cd -P ${processOf(container)}/root
    find . -ignore_readdir_race -path ./proc -prune -o -path ./sys -prune -o -type s -printf '%D:%i\\n'`);
  return found.match(/^\d+:\d+$/gm) ?? [];
}
