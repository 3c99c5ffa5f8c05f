/** The measurements of `testbed/benches/files`. */
import { join } from 'node:path';
import { expect, test } from '../../ui-api/dashboard/e2e/browser';
import { DASHBOARD, press, smbclient } from '../../ui-api/dashboard/e2e/household';
import { run } from '../../ui-api/dashboard/e2e/server';
import { AGENT_PID, type Home, withInstalledHome } from './home';

const BYTES = Number(process.env.HEARTH_BENCHMARK_GIGABYTES) * 1e9;
const FOLDER = '/var/lib/hearth/folders/ben/files';
const ROUNDS = 7;
const SERVER_PID = `$(pgrep -n -f '^[^ ]*hearth serve')`;
const SERVER_DATA_KIB = `awk '/RssAnon/ { print $2 }' /proc/${SERVER_PID}/status`;

test('files', ({ launchOptions }) => {
  test.setTimeout(0);
  return withInstalledHome(launchOptions, async (home) => {
    await compareFolders(home);
    const film = join(home.directory, 'film.bin');
    await run('sh', ['-c', `head -c ${BYTES} /dev/urandom >${film}; sync`]);
    const unlimited = await compareUploads(home, film, 'without a limit');
    await home.laptop.run('tc qdisc add dev eth0 root tbf rate 1gbit burst 1mb latency 20ms');
    await compareUploads(home, film, 'at 1 Gbit/s');
    await home.laptop.run('tc qdisc del dev eth0 root');
    await compareCurl(home, film, unlimited);
  });
});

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

async function speedOf(transfer: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  await transfer();
  return BYTES / 1000 / (performance.now() - start);
}

/** The seconds of processor time that each program on the way has used so far. */
async function readProcessorTimes({ server, browser }: Home): Promise<Record<string, number>> {
  const { processInfo } = await (await browser.newBrowserCDPSession()).send('SystemInfo.getProcessInfo');
  const of = async (pid: string) => Number(await server.run(`awk '{ print ($14 + $15) / 100 }' /proc/${pid}/stat`));
  return {
    browser: processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0),
    proxy: await of('$(pgrep -n -x caddy)'),
    server: await of(SERVER_PID),
    agent: await of(AGENT_PID),
  };
}

const describeSpeeds = (own: number, samba: number) =>
  `${own.toFixed()} MB/s against ${samba.toFixed()} MB/s, ratio ${(own / samba).toFixed(2)}`;

interface Comparison {
  samba: number;
  /** Those of the browser's requests, with its session. */
  headers: Record<string, string>;
}

/** Shows what the server's side can take, because the browser needs most of the processors that both sides share here. */
async function compareCurl({ laptop }: Home, film: string, { samba, headers }: Comparison): Promise<void> {
  const flags = Object.entries(headers)
    .filter(([name]) => name !== 'content-length')
    .flatMap(([name, value]) => ['--header', `${name}: ${value}`]);
  const url = `${DASHBOARD}/hearth/v1/files/ben/upload?path=film.bin&bytes=${BYTES}&modified=1`;
  const curl = ['curl', '--fail-with-body', '--noproxy', '*', ...flags, '--upload-file', film, url];
  const own = await speedOf(async () =>
    expect(await run('sh', ['-c', `${laptop.visit} "$@"`, 'sh', ...curl])).toContain('"path":"film.bin"'),
  );
  console.log(`curl without a limit: ${describeSpeeds(own, samba)}`);
}

async function compareUploads(home: Home, film: string, link: string): Promise<Comparison> {
  const { server, laptop, ben } = home;
  const samba = await speedOf(async () => {
    await run('sh', ['-c', `${laptop.visit} ${smbclient('ben', 'ben')} -c 'put ${film} film.bin'`]);
    await server.run(`sync ${FOLDER}/film.bin`);
  });
  await server.run(`rm ${FOLDER}/film.bin; sync`);
  await ben.goto('/files/ben');
  const before = Number(await server.run(SERVER_DATA_KIB));
  const peak = server.run(
    `until [ -e ${FOLDER}/film.bin ]; do ${SERVER_DATA_KIB}; sleep 0.5; done | sort -n | tail -n 1`,
  );
  const add = async () => {
    const [chooser] = await Promise.all([ben.waitForEvent('filechooser'), press(ben, 'Upload files')]);
    await chooser.setFiles(film);
  };
  const timesBefore = await readProcessorTimes(home);
  let headers = {};
  const own = await speedOf(async () => {
    await add();
    await server.run(
      `until find '${FOLDER}/#recycle' -size +${BYTES / 2}c 2>/dev/null | grep -q .; do sleep 0.5; done`,
    );
    await ben.reload();
    const resumed = ben.waitForRequest((request) => request.method() === 'PUT');
    await add();
    expect(Number(new URL((await resumed).url()).searchParams.get('offset'))).toBeGreaterThan(BYTES / 3);
    headers = await (await resumed).allHeaders();
    await peak;
  });
  const times = Object.entries(await readProcessorTimes(home)).map(
    ([name, seconds]) => `${name} ${(((seconds - (timesBefore[name] ?? 0)) * 1e9) / BYTES).toFixed(1)}`,
  );
  const sum = (text: string) => text.split(' ')[0];
  const hash = 'openssl dgst -sha256 -r';
  const sums = await Promise.all([server.run(`${hash} ${FOLDER}/film.bin`), run('sh', ['-c', `${hash} ${film}`])]);
  expect(sum(sums[0])).toBe(sum(sums[1]));
  await server.run(`rm ${FOLDER}/film.bin; sync`);
  const added = (Number(await peak) - before) / 1024;
  console.log(`${link}: ${describeSpeeds(own, samba)}; ${added.toFixed(1)} MiB more`);
  console.log(`    seconds of processor time for a GB: ${times.join(', ')}`);
  return { samba, headers };
}
