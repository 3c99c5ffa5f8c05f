/** Uploads from a browser through the real proxy: over a slow link, a bad one, and onto a disk that is too small. */
import { join } from 'node:path';
import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { eventually, press } from '../../../ui-api/dashboard/e2e/household';
import { HAS_REAL_MACHINE } from '../../../ui-api/dashboard/e2e/real-machine';
import { run } from '../../../ui-api/dashboard/e2e/server';
import { containing, firstClause, t } from '../../../ui-api/dashboard/e2e/texts';
import { type Home, installHome, timed, withBoxes } from '../support/home';

const DATA = '/var/lib/hearth';
const FOLDER = `${DATA}/folders/ben/files`;
const PARTS = `'${FOLDER}/#recycle/.unfinished'`;
const NO_ROOM = containing(firstClause(t.files.problems.DiskFull));

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 20 * 60_000 });

test('uploads outlast a slow link and a full disk', { tag: ['@real', '@box', '@long'] }, ({ launchOptions }) =>
  withBoxes(launchOptions, [], async (boxes) => {
    await boxes.server.run(`mkdir -m 711 ${DATA}; mount -t tmpfs -o size=1g,mode=711 disk ${DATA}`);
    const home = await installHome(boxes);
    await home.ben.goto('/files/ben');
    for (const [name, step] of Object.entries({
      'one request lasts for more than a minute': uploadSlowly,
      'an upload continues after its link almost stood still': uploadOverStalledLink,
      'an upload continues after its connection was reset': uploadOverResetConnection,
      'a file that cannot fit stops no other': uploadTooMuch,
      'an upload frees its space and starts over when another program has filled the disk': uploadWhileDiskFills,
    }))
      await timed(name, () => step(home));
  }),
);

const panel = ({ ben }: Home) => ben.getByRole('region', { name: t.files.uploads.title });
const limitLink = ({ laptop }: Home, rate: string) =>
  laptop.run(`tc qdisc replace dev eth0 root tbf rate ${rate} burst 256kb latency 200ms`);
const untilReceived = ({ server }: Home, megabytes: number) =>
  eventually(() => server.run(`find ${PARTS} -size +${megabytes}M | grep -q .`));

/** Adds files of these sizes in megabytes. Returns the offsets at which the browser sends the first one. */
async function upload({ ben, directory }: Home, files: Record<string, number>): Promise<number[]> {
  const [names, offsets] = [Object.keys(files), [] as number[]];
  for (const name of names) await run('sh', ['-c', `head -c ${files[name]}MB /dev/urandom >${directory}/${name}`]);
  ben.on('request', (request) => {
    const query = new URL(request.url()).searchParams;
    if (request.method() === 'PUT' && query.get('path') === names[0]) offsets.push(Number(query.get('offset')));
  });
  const [chooser] = await Promise.all([ben.waitForEvent('filechooser'), press(ben, t.files.uploadFiles)]);
  await chooser.setFiles(names.map((name) => join(directory, name)));
  return offsets;
}

/** Waits for the result, compares the files, and deletes them. */
async function expectArrived(home: Home, result: string, ...names: string[]): Promise<void> {
  await expect(panel(home).getByRole('status')).toHaveText(/^Uploaded/, { timeout: 240_000 });
  await expect(panel(home)).toContainText(result);
  const sums = `cksum ${names.join(' ')}; rm ${names.join(' ')}`;
  expect(await home.server.run(`cd ${FOLDER}; ${sums}`)).toBe(await run('sh', ['-c', `cd ${home.directory}; ${sums}`]));
}

const close = (home: Home) => panel(home).getByRole('button', { name: t.shell.close }).click();

/** At this rate, the file needs 75 seconds. */
async function uploadSlowly(home: Home): Promise<void> {
  await limitLink(home, '8mbit');
  const offsets = await upload(home, { 'slow.bin': 75 });
  await expectArrived(home, t.files.uploads.finished(1, 1), 'slow.bin');
  expect(offsets).toEqual([0]);
  await close(home);
}

/** The server ends a request that is as slow as this. */
async function uploadOverStalledLink(home: Home): Promise<void> {
  await limitLink(home, '80mbit');
  const offsets = await upload(home, { 'stalled.bin': 100 });
  await untilReceived(home, 30);
  await limitLink(home, '200kbit');
  await home.server.run(`timeout 150 sh -c "until ls ${PARTS} | grep -q flushed; do sleep 1; done"`);
  await limitLink(home, '80mbit');
  await expectArrived(home, t.files.uploads.finished(1, 1), 'stalled.bin');
  expect(offsets[1], 'it has not begun again').toBeGreaterThan(0);
  await close(home);
}

async function uploadOverResetConnection(home: Home): Promise<void> {
  await limitLink(home, '80mbit');
  const offsets = await upload(home, { 'reset.bin': 300 });
  await untilReceived(home, 100);
  // Only large packets, so that the connection of the live objects stays.
  const rule = 'INPUT -p tcp --dport 80 -m length --length 1400: -m limit --limit 1/hour --limit-burst 1';
  await home.server.run(`iptables -I ${rule} -j REJECT --reject-with tcp-reset`);
  await expectArrived(home, t.files.uploads.finished(1, 1), 'reset.bin');
  expect(offsets[1], 'it has not begun again').toBeGreaterThan(0);
  await close(home);
}

async function uploadTooMuch(home: Home): Promise<void> {
  await limitLink(home, '800mbit');
  await upload(home, { 'film.bin': 1200, 'a.bin': 200, 'b.bin': 200, 'c.bin': 100, 'd.bin': 5 });
  await expectArrived(home, t.files.uploads.finished(4, 5), 'a.bin', 'b.bin', 'c.bin', 'd.bin');
  await expect(panel(home).getByRole('listitem')).toHaveText([NO_ROOM]);
  await home.ben.screenshot({ path: test.info().outputPath('too-much.png') });
  expect(await home.server.run(`ls -A ${PARTS}`), 'it takes up no room').toBe('');
  await close(home);
}

async function uploadWhileDiskFills(home: Home): Promise<void> {
  await limitLink(home, '80mbit');
  await upload(home, { 'late.bin': 400 });
  await untilReceived(home, 100);
  await home.server.run(`! cat /dev/zero >${DATA}/filler`);
  await expect(panel(home).getByRole('listitem')).toHaveText([NO_ROOM], { timeout: 120_000 });
  expect(await home.server.run(`ls -A ${PARTS}`), 'it does not keep the disk full').toBe('');
  await home.server.run(`[ ! -e ${FOLDER}/late.bin ]; rm ${DATA}/filler`);
  await limitLink(home, '800mbit');
  await panel(home).getByRole('button', { name: t.shell.tryAgain }).click();
  await expect(panel(home).getByRole('listitem')).toHaveCount(0);
  await expectArrived(home, t.files.uploads.finished(1, 1), 'late.bin');
}
