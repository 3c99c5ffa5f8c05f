/** The measurements of `testbed/benches/files`. */
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { Program } from '../../../ui-api/dashboard/e2e/host';
import { DASHBOARD, press, smbclient } from '../../../ui-api/dashboard/e2e/household';
import { run } from '../../../ui-api/dashboard/e2e/server';
import { t } from '../../../ui-api/dashboard/e2e/texts';
import { AGENT_PID, type Home, withInstalledHome } from '../support/home';

const BYTES = Number(process.env.HEARTH_BENCHMARK_GIGABYTES) * 1e9;
const FOLDER = '/var/lib/hearth/folders/ben/files';
const ROUNDS = 7;
const SMALL_FILES = 2000;
const SERVER_PID = `$(pgrep -n -f '^[^ ]*hearth serve')`;
const UNTIL_HALFWAY = `until find '${FOLDER}/#recycle' -size +${BYTES / 2}c 2>/dev/null | grep -q .; do sleep 0.5; done`;
const PROCESSORS = availableParallelism();
const OF_LAPTOP = `0-${(PROCESSORS >> 1) - 1}`;
const OF_SERVER = `${PROCESSORS >> 1}-${PROCESSORS - 1}`;

test('files', ({ launchOptions }) => {
  test.setTimeout(0);
  return withInstalledHome(launchOptions, async (home) => {
    await compareFolders(home);
    await compareSmallUploads(home);
    const film = join(home.directory, 'film.bin');
    await run('sh', ['-c', `head -c ${BYTES} /dev/urandom >${film}; sync`]);
    await divideProcessors(home);
    await compareUploads(home, film, 'without a limit');
    await home.laptop.run('tc qdisc add dev eth0 root tbf rate 1gbit burst 1mb latency 20ms');
    await compareUploads(home, film, 'at 1 Gbit/s');
  });
});

const listProcesses = async ({ browser }: Home) =>
  (await (await browser.newBrowserCDPSession()).send('SystemInfo.getProcessInfo')).processInfo;

/** Gives each side half of the processors, as if they were two computers. New processes inherit that. */
async function divideProcessors(home: Home): Promise<void> {
  const confine = (pids: string, processors: string) =>
    `for pid in ${pids}; do taskset --all-tasks --cpu-list --pid ${processors} $pid || [ ! -e /proc/$pid ]; done`;
  const pids = [process.pid, ...(await listProcesses(home)).map(({ id }) => id)];
  await run('sh', ['-ec', confine(pids.join(' '), OF_LAPTOP)]);
  await home.server.run(confine('$(pgrep .)', OF_SERVER));
}

/** Runs in the browser: from the click on a folder until its files are painted. */
async function timeOpening(name: string): Promise<number> {
  const start = performance.now();
  document.querySelector<HTMLElement>(`a[href$="${name}"]`)?.click();
  do await new Promise(requestAnimationFrame);
  while (document.querySelectorAll('.file-entries li').length < 100);
  await new Promise((resolve) => setTimeout(resolve));
  return performance.now() - start;
}

async function compareFolders({ server, ben }: Home): Promise<void> {
  const times = { 100: [] as number[], 50000: [] as number[] };
  for (const count of Object.keys(times))
    await server.run(`mkdir ${FOLDER}/${count}; cd ${FOLDER}/${count}; seq -f IMG_%g.heic ${count} | xargs touch`);
  for (let round = 0; round < ROUNDS; round++) {
    for (const [count, all] of Object.entries(times)) {
      await ben.goto('/files/ben', { waitUntil: 'networkidle' });
      all.push(await ben.evaluate(timeOpening, count));
    }
  }
  const [small = 0, large = 0] = Object.values(times).map((all) => all.toSorted((a, b) => a - b)[ROUNDS >> 1]);
  console.log(
    `50,000 files in ${large.toFixed()} ms, 100 in ${small.toFixed()} ms, ratio ${(large / small).toFixed(2)}`,
  );
}

async function compareSmallUploads(home: Home): Promise<void> {
  const { server, ben } = home;
  const folder = join(home.directory, 'small');
  await run('sh', [
    '-ec',
    `mkdir ${folder}; head -c ${SMALL_FILES * 4096} /dev/urandom | split -b 4096 -a 4 - ${folder}/`,
  ]);
  const sum = await run('sh', ['-c', `cat ${folder}/* | cksum`]);
  const time = async (upload: () => Promise<unknown>) => {
    const start = performance.now();
    await upload();
    const milliseconds = performance.now() - start;
    expect(await server.run(`cat ${FOLDER}/small/* | cksum; rm -r ${FOLDER}/small; sync`)).toBe(sum);
    return milliseconds;
  };
  const put = `${smbclient('ben', 'ben')} -c 'recurse; prompt; lcd ${home.directory}; mput small' 2>/dev/null`;
  for (let round = 0; round < 3; round++) {
    const samba = await time(() => onLaptop(home, 'sh', '-c', put));
    await ben.goto('/files/ben', { waitUntil: 'networkidle' });
    const [chooser] = await Promise.all([ben.waitForEvent('filechooser'), press(ben, t.files.uploadFolder)]);
    const own = await time(async () => {
      await chooser.setFiles(folder);
      const finished = t.files.uploads.finished(SMALL_FILES, SMALL_FILES);
      await ben.waitForFunction((text) => document.body.textContent?.includes(text), finished, {
        polling: 50,
        timeout: 0,
      });
    });
    console.log(`small files in ${own.toFixed()} ms against ${samba.toFixed()} ms, ratio ${(own / samba).toFixed(2)}`);
  }
}

async function speedOf(transfer: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  await transfer();
  return BYTES / 1000 / (performance.now() - start);
}

/** The seconds of processor time that each program on the way has used so far. */
async function readProcessorTimes(home: Home): Promise<Record<string, number>> {
  const { server } = home;
  const of = async (pid: string) => Number(await server.run(`awk '{ print ($14 + $15) / 100 }' /proc/${pid}/stat`));
  return {
    browser: (await listProcesses(home)).reduce((sum, { cpuTime }) => sum + cpuTime, 0),
    proxy: await of('$(pgrep -n -x caddy)'),
    server: await of(SERVER_PID),
    agent: await of(AGENT_PID),
  };
}

const onLaptop = ({ laptop }: Home, ...words: string[]) => run('sh', ['-c', `${laptop.visit} "$@"`, 'sh', ...words]);

async function compareUploads(home: Home, film: string, link: string): Promise<void> {
  const { server, ben } = home;
  const sum = await run('sh', ['-c', `cksum <${film}`]);
  const checkAndRemove = async () => {
    expect(await server.run(`cksum <${FOLDER}/film.bin`)).toBe(sum);
    await server.run(`rm ${FOLDER}/film.bin; sync`);
  };
  const samba = await speedOf(async () => {
    await onLaptop(home, 'sh', '-c', `${smbclient('ben', 'ben')} -c 'put ${film} film.bin'`);
    await server.run(`sync ${FOLDER}/film.bin`);
  });
  await checkAndRemove();
  const measure = async (client: string, upload: () => Promise<unknown>) => {
    const readKib = `awk '/RssAnon/ { print $2 }' /proc/${await server.run(`echo ${SERVER_PID}`)}/status`;
    const [kib, timesBefore] = [Number(await server.run(readKib)), await readProcessorTimes(home)];
    const peak = server.run(`until [ -e ${FOLDER}/film.bin ]; do ${readKib}; sleep 0.5; done | sort -n | tail -n 1`);
    const own = await speedOf(() => Promise.all([upload(), peak]));
    const times = Object.entries(await readProcessorTimes(home)).map(
      ([name, seconds]) => `${name} ${(((seconds - (timesBefore[name] ?? 0)) * 1e9) / BYTES).toFixed(1)}`,
    );
    await checkAndRemove();
    const speeds = `${own.toFixed()} MB/s against ${samba.toFixed()} MB/s, ratio ${(own / samba).toFixed(2)}`;
    console.log(`${client} ${link}: ${speeds}; ${((Number(await peak) - kib) / 1024).toFixed(1)} MiB more`);
    console.log(`    seconds of processor time for a GB: ${times.join(', ')}`);
  };
  await ben.goto('/files/ben');
  // Only a request that was answered shows its cookie.
  const headers = ben.waitForResponse(/upload.*offset=/, { timeout: 0 }).then((it) => it.request().allHeaders());
  await measure('the browser', () => uploadWithBrowser(home, film));
  await measure('curl', async () => uploadWithCurl(home, film, await headers));
}

const nextPiece = ({ ben }: Home) => ben.waitForRequest((request) => request.method() === 'PUT');

async function uploadWithBrowser(home: Home, film: string): Promise<void> {
  const { server, ben } = home;
  const add = async () => {
    const [chooser] = await Promise.all([ben.waitForEvent('filechooser'), press(ben, t.files.uploadFiles)]);
    await chooser.setFiles(film);
  };
  await add();
  await server.run(UNTIL_HALFWAY);
  await ben.reload();
  const [resumed] = await Promise.all([nextPiece(home), add()]);
  expect(Number(new URL(resumed.url()).searchParams.get('offset'))).toBeGreaterThan(BYTES / 3);
}

/** The same route with the browser's session, and a client that needs as little of its processor as smbclient. */
async function uploadWithCurl(home: Home, film: string, headers: Record<string, string>): Promise<void> {
  const flags = Object.entries(headers)
    .filter(([name]) => name !== 'content-length')
    .flatMap(([name, value]) => ['--header', `${name}: ${value}`]);
  const url = `${DASHBOARD}/hearth/v1/files/ben/upload?path=film.bin&bytes=${BYTES}&modified=1`;
  const curl = ['curl', '--no-progress-meter', '--fail-with-body', '--noproxy', '*', ...flags];
  const first = new Program('sh', ['-c', `exec ${home.laptop.visit} "$@"`, 'sh', ...curl, '--upload-file', film, url]);
  await home.server.run(UNTIL_HALFWAY);
  first.process.kill();
  const offset = JSON.parse(await onLaptop(home, ...curl, url)).receivedBytes;
  expect(offset).toBeGreaterThan(BYTES / 3);
  expect(offset).toBeLessThan(BYTES);
  await onLaptop(home, ...curl, '--continue-at', `${offset}`, '--upload-file', film, `${url}&offset=${offset}`);
}
