/**
 * The installed package beside a NAS that hangs. A box cannot mount SMB, so its `mount.cifs` mounts a directory with bindfs.
 * While that process is stopped, no call on the mount returns, which is worse than a soft mount of the kernel.
 */
import { expect, heading, test } from '../../../ui-api/dashboard/e2e/browser';
import { DASHBOARD, eventually, passwordOf } from '../../../ui-api/dashboard/e2e/household';
import { docker, HAS_REAL_MACHINE, WEB_IMAGE } from '../../../ui-api/dashboard/e2e/real-machine';
import type { Box } from '../support/box';
import {
  apply,
  applyApp,
  containersOf,
  expectStatus,
  expectWorking,
  type Home,
  installHome,
  timed,
  withBoxes,
} from '../support/home';

const LONG = { tag: ['@real', '@box', '@long'] };
const DISK = '/mnt/hearth-disks/nas';
/** With a space, since bindfs otherwise shows this path as the source of the mount. */
const SHARE = "'/srv/the nas'";
const HANGS = '/srv/nas-hangs';
const PID_FILE = '/run/nas.pid';
const MOUNT_CIFS = `#!/bin/sh
if [ -e ${HANGS} ]; then sleep 20; echo 'mount error(115): could not connect' >&2; exit 32; fi
bindfs -f -o "fsname=$1,subtype=cifs,nosuid,nodev" ${SHARE} "$2" </dev/null >/dev/null 2>&1 &
echo $! >${PID_FILE}
until grep -q " $2 " /proc/self/mountinfo; do kill -0 $! || exit 32; sleep 0.1; done`;
const HANG = `touch ${HANGS}; kill -STOP $(cat ${PID_FILE})`;
const RETURN = `rm ${HANGS}; [ ! -e ${PID_FILE} ] || kill -CONT $(cat ${PID_FILE})`;
/** The data directory of the player. */
const STATE = '$(echo /var/lib/hearth/instances/*/data/state)';

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 30 * 60_000 });

/** Hearth looks at its disks once a minute, and pauses between attempts to mount one. */
const patiently = (attempt: () => Promise<unknown>) => expect(attempt).toPass({ intervals: [1000], timeout: 240_000 });

async function expectSummaries(server: Box, summary: string): Promise<void> {
  for (const object of ['disk/nas', 'folder/films', 'app/player']) {
    const read = `hearth get ${object} -o 'jsonpath={.status.summary}'`;
    await patiently(async () => expect(await server.run(read), object).toBe(summary));
  }
}

async function addNas(server: Box): Promise<void> {
  await server.run(`cat >/usr/sbin/mount.cifs <<'END'\n${MOUNT_CIFS}\nEND
    chmod 755 /usr/sbin/mount.cifs
    mkdir -p ${SHARE}/Films; head -c 20M /dev/urandom >${SHARE}/Films/film
    echo '${passwordOf('anna')}' | hearth disk add nas smb://nas.test/Family
    hearth disk folder films ${DISK}/Films`);
}

/** An app that reads a film again and again, counts how often, and notes if it ever sees an empty folder. */
async function installPlayer(server: Box): Promise<void> {
  const play = `n=$(cat /state/reads || echo 0); trap exit TERM
    while sleep 0.2; do
      if names=$(ls /films) && [ -z "$names" ]; then touch /state/saw-empty; fi
      if cat /films/film >/dev/null; then n=$((n+1)); echo $n >/state/new; mv /state/new /state/reads; fi
    done`;
  const entrypoint = ['sh', '-c', play.replaceAll('$', '$$$$')];
  const web = { image: `${WEB_IMAGE}:1`, user: '0', entrypoint, volumes: ['./state:/state'] };
  const compose = JSON.stringify({ services: { web: { ...web, healthcheck: { disable: true } } } });
  const permissions = { folders: [{ folder: 'films', service: 'web', path: '/films' }] };
  await apply(server, 'App', 'player', { compose, permissions });
}

async function expectPlaying(server: Box): Promise<void> {
  await expectSummaries(server, 'Ready');
  const count = async () => Number(await server.run(`cat ${STATE}/reads`));
  await eventually(count);
  const before = await count();
  await eventually(async () => expect(await count()).toBeGreaterThan(before));
  await server.run(`[ ! -e ${STATE}/saw-empty ]`);
}

async function addTarget(server: Box, name: string, folder: string): Promise<void> {
  await apply(server, 'BackupTarget', name, { folder, suspend: true });
  await eventually(() =>
    server.run(`hearth agent approve backuptarget/${name} --yes || true; hearth backup now app/notes --target ${name}`),
  );
}

/** Prints how long the requests behind Home and Disks take. */
async function useDashboard({ anna }: Home, when: string): Promise<void> {
  await anna.goto(`${DASHBOARD}/disks`);
  await expect(heading(anna)).toBeVisible();
  for (const path of ['overview', 'storage', 'disk', 'safety']) {
    const answers = await anna.evaluate(async (url) => {
      const headers = { 'Hearth-Session': localStorage.getItem('hearth-session') ?? '' };
      const found = [];
      for (let count = 0; count < 9; count++) {
        const start = performance.now();
        const { status } = await fetch(url, { headers, signal: AbortSignal.timeout(30_000) });
        found.push({ status, time: Math.round(performance.now() - start) });
      }
      return found;
    }, `/hearth/v1/${path}`);
    expect(new Set(answers.map(({ status }) => status)), path).toEqual(new Set([200]));
    const times = answers.map(({ time }) => time).sort((one, other) => one - other);
    console.log(`    ${when}, ${path}: median ${times[4]} ms, slowest ${times[8]} ms`);
  }
}

async function expectOthersWorking(home: Home, when: string): Promise<void> {
  const { server } = home;
  await useDashboard(home, when);
  await expectWorking(home);
  await expectStatus(server, 'app/notes', 'Ready');
  const startedAt = () => server.run(`docker inspect --format '{{.State.StartedAt}}' ${containersOf('notes')}`);
  const before = await startedAt();
  await timed(`${when}, another app restarts`, async () => {
    await server.run('hearth restart app/notes --wait');
    await eventually(async () => expect(await startedAt()).not.toBe(before));
  });
  await timed(`${when}, it is backed up`, () => server.run('hearth backup now app/notes --target local'));
}

async function hangDuringRead(home: Home): Promise<void> {
  const { server } = home;
  const player = await server.run(`echo ${containersOf('player')}; ${HANG}`);
  await expectOthersWorking(home, 'right after the NAS has hung');
  await expectSummaries(server, 'Waiting');
  await timed('the agent restarts', () => server.run('systemctl restart hearth-agent'));
  await expectWorking(home);
  await expectOthersWorking(home, 'while it hangs');
  expect(await server.run(`echo ${containersOf('player')}`)).toBe(player);
  await server.run(RETURN);
  await expectPlaying(server);
}

async function hangDuringBackup(home: Home): Promise<void> {
  const { server } = home;
  const documents = "$(hearth get folder/documents -o 'jsonpath={.status.path}')";
  await server.run(`head -c 400M /dev/urandom >${documents}/scans`);
  const backUp = 'hearth backup now folder/documents --target attic';
  const interrupted = server.start(backUp);
  await server.run(`for attempt in $(seq 2000); do
      [ "$(du -sm ${SHARE}/hearth 2>/dev/null | cut -f1)" -lt 16 ] || break; sleep 0.05
    done; ${HANG}`);
  expect(interrupted.hasEnded, interrupted.output).toBe(false);
  await expectOthersWorking(home, 'while a backup hangs');
  await server.run(RETURN);
  await interrupted.exitCode;
  await expectPlaying(server);
  await patiently(() => server.run(backUp));
}

async function hangAtBoot(home: Home): Promise<void> {
  const { server } = home;
  await timed('the machine shuts down', async () => {
    await server.run(`${HANG}; systemd-run --on-active=1 --timer-property=AccuracySec=1ms systemctl halt`);
    const isRunning = () => docker('inspect', '--format', '{{.State.Running}}', `hearth-box-${server.name}`);
    // A read that bindfs has taken cannot be killed, and systemd waits 90 seconds for its container.
    await patiently(async () => expect(await isRunning()).toBe('false'));
  });
  await server.boot();
  await expectWorking(home);
  await expectOthersWorking(home, 'after a boot without the NAS');
  await expectSummaries(server, 'Waiting');
  expect(await server.run(`echo ${containersOf('player')}`)).toBe('');
  await server.run(RETURN);
  await expectPlaying(server);
}

test('a NAS that hangs holds up only its own apps, which continue when it returns', LONG, ({ launchOptions }) =>
  withBoxes(launchOptions, ['--fuse'], async (boxes) => {
    const home = await installHome(boxes);
    const { server } = home;
    await timed('an app plays a film from the NAS, and another is backed up', async () => {
      await addNas(server);
      await applyApp(server, 'notes');
      await installPlayer(server);
      await expectPlaying(server);
      await expectStatus(server, 'app/notes', 'Ready');
      await addTarget(server, 'local', '/srv/backups');
      await addTarget(server, 'attic', `${DISK}/hearth`);
    });
    await expectOthersWorking(home, 'while the NAS answers');
    await timed('it hangs during a read, and returns', () => hangDuringRead(home));
    await timed('it hangs during a backup to it, and returns', () => hangDuringBackup(home));
    await timed('it hangs through a shutdown and a boot, and returns', () => hangAtBoot(home));
  }),
);
