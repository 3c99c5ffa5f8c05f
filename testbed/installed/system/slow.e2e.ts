/** A server with a fifth of a core is slow, but not broken: every step succeeds at its first attempt. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import {
  DASHBOARD,
  LETTER,
  open,
  passwordField,
  passwordOf,
  press,
  smbclient,
} from '../../../ui-api/dashboard/e2e/household';
import { docker, HAS_REAL_MACHINE, WEB_IMAGE } from '../../../ui-api/dashboard/e2e/real-machine';
import { t } from '../../../ui-api/dashboard/e2e/texts';
import { DISK_UUID, withBackupDisk } from '../support/backups';
import type { Box } from '../support/box';
import { apply, applyApp, type Boxes, timed } from '../support/home';

const LONG = { tag: ['@real', '@box', '@long'] };
const CORES = 0.2;
/** Longer than any limit of Hearth, so that only those decide. */
const PATIENCE = 20 * 60_000;

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 2 * PATIENCE });

test('a server with a fifth of a core gets an admin, a share, an app and a backup', LONG, ({ launchOptions }) =>
  withBackupDisk(launchOptions, 'debian-13', setUpSlowHome, ['--cpus', `${CORES}`]),
);

async function setUpSlowHome(boxes: Boxes): Promise<void> {
  const { server, deb } = boxes;
  const output = await timed('the installation', () => server.install(deb));
  const code = output.match(/(?<=setup code )\S+/)?.[0];
  expect(code, output).toBeDefined();
  await timed('the first admin', () => createAdmin(boxes, `${code}`));
  await timed('a share', () => useShare(boxes));
  await timed('an app', () => installApp(server));
  await timed('a backup', () => backUp(server));
  await expectContainersLimited(server);
  expect(await server.run('systemctl show --value --property NRestarts hearth-agent')).toBe('0');
  expect(await server.run("docker inspect --format '{{.RestartCount}}' hearth-server")).toBe('0');
  await timed('an app that has too little memory', () => expectMemoryNamed(server));
}

/** Every question takes processor time from the server, so they are rare. */
const eventually = (attempt: () => Promise<unknown>) =>
  expect(attempt).toPass({ intervals: [5000], timeout: PATIENCE });

async function createAdmin(boxes: Boxes, code: string): Promise<void> {
  await eventually(() => boxes.laptop.run(`curl --fail --no-progress-meter ${DASHBOARD}/hearth/v1/sign-in`));
  const page = await open(boxes, DASHBOARD);
  page.setDefaultTimeout(PATIENCE);
  await page.getByLabel(t.signIn.setup.code).fill(code);
  await page.getByLabel(t.signIn.setup.displayName).fill('Anna');
  await passwordField(page).fill(passwordOf('anna'));
  const answer = page.waitForResponse((response) => response.url().endsWith('/hearth/v1/setup'));
  await press(page, t.signIn.setup.submit);
  expect((await answer).status()).toBeLessThan(300);
  await press(page, t.signIn.recovery.saved);
  await expect(page.getByRole('navigation', { name: t.shell.navigation })).toBeVisible({ timeout: PATIENCE });
  await page.close();
}

async function useShare({ server, laptop }: Boxes): Promise<void> {
  await apply(server, 'Folder', 'letters', {});
  await apply(server, 'Share', 'letters', { folder: 'letters', write: ['anna'] });
  await server.run('hearth wait share/letters');
  const share = `${smbclient('anna', 'letters')} --timeout ${PATIENCE / 1000}`;
  await laptop.run(`echo '${LETTER}' >letter.txt; ${share} -c 'put letter.txt'`);
  expect(await laptop.run(`${share} -c 'get letter.txt -'`)).toContain(LETTER);
}

async function installApp(server: Box): Promise<void> {
  await docker('pull', `${WEB_IMAGE}:1`);
  await server.load(`${WEB_IMAGE}:1`);
  const web = { image: `${WEB_IMAGE}:1`, expose: [8080], environment: { NAME: 'notes' }, volumes: ['./data:/data'] };
  await server.run(`echo '${JSON.stringify({ name: 'notes', services: { web } })}' >/root/compose.yaml`);
  await server.run('hearth install /root/compose.yaml --yes --access everyone');
  expect(await server.run('curl --fail --no-progress-meter --header Host:notes.local 127.0.0.1')).toContain('notes');
}

async function backUp(server: Box): Promise<void> {
  const add = `hearth backup add usb --disk ${DISK_UUID}`;
  await expect(server.run(add)).rejects.toThrow('must approve');
  const reason = "hearth get backuptarget/usb -o 'jsonpath={.status.reason}'";
  expect(await server.run(`hearth agent approve backuptarget/usb --yes; ${reason}`)).not.toContain('ApprovalRequired');
  // From here on, other programs take most of that fifth, and restic yields to them.
  await server.run("systemd-run --unit busy sh -c 'for one in 1 2 3 4; do while :; do :; done & done; wait'");
  await server.run(add);
  const key = await server.run('hearth backup key 2>/dev/null');
  await server.run(`echo ${key.split('-').slice(-2).join('-')} | hearth backup key --confirm`);
  const output = await server.run('hearth backup now');
  await server.run('systemctl stop busy');
  for (const item of ['app/notes', 'folder/letters']) expect(output).toContain(`${item}: done`);
}

/** The kernel applies the limit of a cgroup to all cgroups below it. */
async function expectContainersLimited(server: Box): Promise<void> {
  const box = await docker('inspect', '--format', '{{.Id}}', `hearth-box-${server.name}`);
  const containers = (await server.run('docker ps --quiet --no-trunc')).split('\n');
  expect(containers.length, 'the server, the proxy and the app').toBeGreaterThanOrEqual(3);
  const cgroups = readdirSync('/proc').flatMap(cgroupOfProcessor);
  for (const container of containers) expect(cgroups.find((path) => path.includes(container))).toContain(box);
  // The first file is that of cgroup v2.
  const quota = await server.run(
    'cd /sys/fs/cgroup; cat cpu.max 2>/dev/null || cat cpu/cpu.cfs_quota_us cpu/cpu.cfs_period_us',
  );
  const [allowed, period] = quota.split(/\s+/);
  expect(Number(allowed) / Number(period)).toBe(CORES);
}

function cgroupOfProcessor(pid: string): string[] {
  try {
    const lines = readFileSync(`/proc/${pid}/cgroup`, 'utf8');
    return (lines.match(/^\d+:cpu[,:].*/m) ?? lines.match(/^0::.*/m))?.slice(0, 1) ?? [];
  } catch {
    // It is no process, or has ended.
    return [];
  }
}

/** It runs for most of the time, and then Docker's inspection shows the exit code 0. */
async function expectMemoryNamed(server: Box): Promise<void> {
  const command = ['sh', '-c', 'sleep 5; dd if=/dev/zero of=/dev/null bs=200M count=1; exit $$?'];
  await applyApp(server, 'hog', { command, mem_limit: '32m' });
  await eventually(async () => {
    const why = await server.run('hearth why hog || true');
    expect(why).toContain('too much memory');
    expect(why).toContain('memory limit of 32Mi');
  });
  expect(await server.run('hearth get events -A')).not.toContain('code 0');
  await eventually(async () => expect(await server.run('hearth doctor || true')).toMatch(/! (issue|crashes) .*hog/));
}
