/** The installed package on a machine where things go wrong. Nobody repairs anything, unless a store was lost. */

import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { DASHBOARD, eventually, expectSignInRequired } from '../../../ui-api/dashboard/e2e/household';
import { HAS_REAL_MACHINE } from '../../../ui-api/dashboard/e2e/real-machine';
import type { Box } from '../support/box';
import { useFiles } from '../support/files';
import {
  AGENT_PID,
  apply,
  applyApp,
  containersOf,
  expectShareWorking,
  type Home,
  heals,
  installHome,
  SERVER_DATA,
  timed,
  withBoxes,
  withInstalledHome,
} from '../support/home';
import { probeFromApp, probeFromServer } from '../support/isolation';
import { probeRunc } from '../support/runc';
import { changeVersion, pack, working } from '../support/versions';

const LONG = { tag: ['@real', '@box', '@long'] };

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 15 * 60_000 });

for (const platform of ['docker-28', 'debian-13', 'debian-12']) {
  test(`the package installs, isolates, heals, upgrades and reboots on ${platform}`, LONG, ({ launchOptions }) =>
    withBoxes(launchOptions, ['--platform', platform], async (boxes) => {
      const home = await installHome(boxes);
      const { server } = home;
      await timed('Ben uses Files', () => useFiles(home));
      await test.step('an app is isolated', () => probeFromApp(server));
      await test.step('the server is isolated', () => probeFromServer(server));
      await test.step('runc follows no link in /dev', () => probeRunc(server));
      await disturbAgent(home, 'agent restarted', 'systemctl restart hearth-agent');
      await disturbAgent(home, 'agent killed', `kill -KILL ${AGENT_PID}`);
      await heals(home, "app's container removed", () => server.run(`docker rm --force ${containersOf('diary')}`));
      await heals(home, 'Avahi restarted', async () => {
        await restartAvahi(home);
        await expectSignInRequired(home.laptop);
      });
      await heals(home, "server's container removed", () => server.run('docker rm --force hearth-server'));
      const next = await pack(home, '2.0.0', working('2'));
      await changeVersion(home, 'upgrade', async () =>
        expect(await server.install(next)).toContain('Hearth 2.0.0 is running.'),
      );
      await heals(home, 'reboot', server.reboot);
    }),
  );
}

test('a bare Debian becomes a server that survives outages', LONG, ({ launchOptions }) =>
  withBoxes(launchOptions, ['--bare'], async (boxes) => {
    console.log('    On a bare Debian, where apt also installs Docker, Avahi and Samba:');
    const home = await installHome(boxes);
    const { server } = home;
    await disturbAgent(home, 'agent frozen', `kill -STOP ${AGENT_PID}`);
    await heals(home, 'Docker restarted', () => server.run('systemctl restart docker'));
    await heals(home, 'reboot', server.reboot);
    await cutPowerDuringAppInstall(home);
    await heals(home, 'Docker killed', () => killDocker(server));
  }),
);

test('a power cut during the first installation does no harm', LONG, ({ launchOptions }) =>
  withBoxes(launchOptions, [], async (boxes) => {
    const { server, laptop, deb } = boxes;
    const installation = server.install(deb).catch(() => {});
    await eventually(() => server.run('test -S /run/hearth/agent.sock'));
    await timed('healed: power cut while the package is installed', async () => {
      await Promise.all([server.cut(), installation]);
      await server.boot();
      await eventually(() => laptop.run(`curl --fail --max-time 5 ${DASHBOARD}/healthz`));
    });
    // apt demands this after any interruption.
    await server.run('dpkg --configure --pending');
    await installHome(boxes);
  }),
);

test('the host outlasts a stopped server and a lost or older store', LONG, ({ launchOptions }) =>
  withInstalledHome(launchOptions, async (home) => {
    const { server } = home;
    await editFileWithoutServer(home);
    await limitJournal(server, 100);
    await withoutServer(server, `cp -a ${SERVER_DATA} /root/older`);
    await limitJournal(server, 200);
    await withoutServer(server, `cp -a ${SERVER_DATA} /root/current; mkdir /root/empty`);
    const before = await server.run(HOST_STATE);
    for (const store of ['empty', 'older']) {
      await replaceStore(server, store);
      await eventually(async () =>
        expect(await server.run('hearth agent status || true')).toMatch(/refuses this server/),
      );
      await restartAvahi(home);
      await expectShareWorking(home.laptop);
      await eventually(() => home.laptop.run('getent hosts diary.local'));
      expect(await server.run(HOST_STATE), `with an ${store} store`).toBe(before);
      await heals(home, `${store} store replaced by the right one`, async () => {
        await replaceStore(server, 'current');
        await eventually(() => server.run('hearth agent status'));
      });
    }
  }),
);

const JOURNAL_FILE = '/etc/systemd/journald.conf.d/60-hearth.conf';
const HOST_STATE = `
  getent passwd anna ben; pdbedit --list; net conf list; cat ${JOURNAL_FILE}; echo ${containersOf('diary')}
  find /var/lib/hearth/folders /var/lib/hearth/instances -name caddy -prune -o -print | sort`;

/** A new agent takes over, and no container notices. */
async function disturbAgent(home: Home, name: string, script: string): Promise<void> {
  const startTimes = () => home.server.run("docker inspect --format '{{.Name}} {{.State.StartedAt}}' $(docker ps -q)");
  const [before, pid] = await Promise.all([startTimes(), home.server.run(`echo ${AGENT_PID}`)]);
  await heals(home, name, async () => {
    await home.server.run(script);
    await eventually(() => home.server.run(`test ${AGENT_PID} != ${pid}; systemctl is-active hearth-agent`));
  });
  expect(await startTimes()).toBe(before);
}

/** Also that of the laptop, which must not answer from its cache. */
async function restartAvahi({ server, laptop }: Home): Promise<void> {
  for (const box of [server, laptop]) await box.run('systemctl restart avahi-daemon');
}

/** Containers outlive the daemon, until the next one stops them. */
async function killDocker(server: Box): Promise<void> {
  await server.run('systemctl kill --signal KILL --kill-whom main docker');
  await eventually(() => server.run('docker info'));
}

async function limitJournal(server: Box, maxMebibytes: number): Promise<void> {
  await eventually(() => apply(server, 'HostFile', 'journal-size', { maxMebibytes }));
  await eventually(() => server.run(`grep ${maxMebibytes}M ${JOURNAL_FILE}`));
}

async function editFileWithoutServer(home: Home): Promise<void> {
  const { server } = home;
  await limitJournal(server, 256);
  await server.run('hearth wait hostfile/journal-size; docker stop hearth-server');
  await timed('healed: managed file edited while the server is away', async () => {
    await server.run(`sed -i s/256M/9G/ ${JOURNAL_FILE}`);
    await eventually(() => server.run(`grep 256M ${JOURNAL_FILE}`));
  });
  expect(await server.run('docker inspect --format {{.State.Status}} hearth-server')).toBe('exited');
  await heals(home, 'server started again', () => server.run('docker start hearth-server'));
}

async function cutPowerDuringAppInstall(home: Home): Promise<void> {
  const { server } = home;
  const healthcheck = { test: ['CMD', 'check', 'web'], interval: '1s', retries: 60 };
  await applyApp(server, 'notes', { environment: { START_SECONDS: '3' }, healthcheck });
  await eventually(() => server.run('docker network ls | grep notes'));
  await heals(home, 'power cut while an app is installed', async () => {
    await server.cut();
    await server.boot();
    await eventually(() => server.run('hearth wait app/notes --timeout 5s'));
  });
  expect(await server.run('docker ps --all --filter name=notes --format {{.State}}')).toBe('running');
}

function withoutServer(server: Box, script: string): Promise<string> {
  return server.run(`docker stop hearth-server; ${script}; docker start hearth-server`);
}

function replaceStore(server: Box, copy: string): Promise<string> {
  return withoutServer(
    server,
    `find ${SERVER_DATA} -mindepth 1 -delete; find /root/${copy} -mindepth 1 -maxdepth 1 -exec cp -a -t ${SERVER_DATA} {} +`,
  );
}
