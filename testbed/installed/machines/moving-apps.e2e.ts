/** Real Gitea moves between two joined boxes while a laptop writes to it and processes are killed. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '../../../ui-api/dashboard/e2e/playwright';
import type { Box } from '../support/box';
import { timed } from '../support/home';
import { expectConnection, type Machines, withMachines } from '../support/machines';
import { curl, eventually, provideImage, quote } from '../support/real-apps/home';

type Home = Machines<'attic' | 'cellar'>;

const LONG = { tag: ['@real', '@box', '@long'] };
const PHASES = ['Preparing', 'Copying', 'Stopping', 'Finishing', 'Switching', 'Starting', 'Releasing', 'Done'];
const IMAGES = { gitea: 'gitea/gitea:1.27.2-rootless', miniflux: 'miniflux/miniflux:2.3.3', postgres: 'postgres:17' };
/** Records when Gitea runs, also if Docker has started it. All boxes have the same clock. */
const WITNESS_UNIT = `[Unit]
Before=docker.service
[Service]
ExecStart=sh -c 'while sleep 0.2; do pgrep -x gitea >/dev/null && date +%%s.%%N >>/var/log/gitea-runs; done'
[Install]
WantedBy=multi-user.target`;

test.skip(!process.env.HEARTH_TEST_REAL_APPS, 'needs the images of `testbed/test --box` or `--long`');
test.describe.configure({ timeout: 40 * 60_000 });

test('an app moves with every row, and never runs twice', LONG, ({ launchOptions }) =>
  withMachines(launchOptions, ['attic', 'cellar'], async (home) => {
    for (const box of Object.values(home.machines)) {
      for (const [app, name] of Object.entries(IMAGES)) await provideImage(box, app, 1, name);
      await box.run(`echo ${quote(WITNESS_UNIT)} >/etc/systemd/system/witness.service; systemctl enable --now witness`);
    }
    await timed('Gitea moves although processes are killed', () => moveGitea(home));
    await timed('Miniflux moves with its shared database, and back', () => moveMiniflux(home));
  }),
);

/** Returns a client of the app's API. */
async function install({ server, laptop }: Home, name: string, base: string) {
  const output = await server.run(`hearth install ${name} --node attic --yes --timeout 8m`);
  const account = `admin:${output.match(/^Password: +(\S+)/m)?.[1]}`;
  return async (path: string, body?: object) => {
    const json = body ? ['--json', JSON.stringify(body)] : [];
    return JSON.parse(await curl(laptop, '--user', account, ...json, `http://${name}.local/${base}/${path}`));
  };
}

async function moveGitea(home: Home): Promise<void> {
  const { attic, cellar } = home.machines;
  const api = await install(home, 'gitea', 'api/v1');
  await eventually(() => api('user'));
  await api('user/repos', { name: 'notes', auto_init: true });
  const acknowledged = new Map<number, string>();
  const write = async (title: string) => {
    const { number } = await api('repos/admin/notes/issues', { title });
    // A lost row would give its number to a later one.
    if (!acknowledged.has(number)) acknowledged.set(number, title);
  };
  await write('before');
  let isMoving = true;
  const writing = (async () => {
    for (let count = 0; isMoving; count++) await Promise.all([write(`row ${count}`).catch(String), sleep(2000)]);
  })();
  try {
    await moveWithKills(home);
  } finally {
    isMoving = false;
    await writing;
  }

  await eventually(() => write('after'));
  for (const [number, title] of acknowledged) {
    await eventually(async () => expect((await api(`repos/admin/notes/issues/${number}`)).title).toBe(title));
  }
  expect((await api('repos/admin/notes/contents/README.md')).size).toBeGreaterThan(0);
  console.log(`${acknowledged.size} rows were acknowledged`);
  const lastOnAttic = Number(await attic.run('tail -1 /var/log/gitea-runs'));
  expect(lastOnAttic).toBeLessThan(Number(await cellar.run('head -1 /var/log/gitea-runs')));
  expect(await attic.run('docker ps --all --quiet --filter name=gitea; find /var/lib/hearth -name notes.git')).toBe('');
}

/** Kills something in each phase that it sees, at a random moment. */
async function moveWithKills({ server, machines }: Home): Promise<void> {
  const killAgent = (box: Box) => box.run('systemctl kill --kill-whom main --signal KILL hearth-agent || true');
  const kills = Object.entries({
    'the server': () => server.run(`kill -KILL $(pgrep -n -f '^[^ ]*hearth serve')`),
    'the agent of attic': () => killAgent(machines.attic),
    'the agent of cellar': () => killAgent(machines.cellar),
    'the power of attic': () => machines.attic.cut().then(machines.attic.boot),
    'the power of cellar': () => machines.cellar.cut().then(machines.cellar.boot),
  });
  await server.run('hearth move gitea cellar --no-wait');
  for (let seen = 'Preparing'; seen !== 'Done'; await sleep(200)) {
    const status = JSON.parse(await server.run('hearth get moves -o json').catch(() => '{}')).items?.[0]?.status;
    if (!status || status.phase === seen) continue;
    seen = status.phase;
    expect(PHASES, status.failure).toContain(seen);
    for (const [victim, kill] of kills.splice(Math.floor(Math.random() * kills.length), 1)) {
      await sleep(Math.random() * 1000);
      console.log(`${seen}: killing ${victim}`);
      await kill();
    }
  }
  for (const name of Object.keys(machines)) await expectConnection(server, name, 'Connected');
}

async function moveMiniflux(home: Home): Promise<void> {
  const api = await install(home, 'miniflux', 'v1');
  const titles = ['All'];
  await eventually(() => api('categories'));
  for (const machine of ['cellar', 'attic']) {
    titles.push((await api('categories', { title: `before ${machine}` })).title);
    expect(await home.server.run(`hearth move miniflux ${machine}`)).toContain(`is on ${machine}`);
    await eventually(async () => {
      const found: { title: string }[] = await api('categories');
      expect(found.map(({ title }) => title).sort()).toEqual(titles.sort());
    });
  }
}
