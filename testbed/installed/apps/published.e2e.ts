/**
 * `agent/package/try-images` with a registry of its own, and the release that pins what has passed. It takes every real
 * program that has an image, or those of `HEARTH_TEST_PACKAGES`. They call public servers, so no box has a way out.
 */
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Program } from '../../../ui-api/dashboard/e2e/host';
import { expect, test } from '../../../ui-api/dashboard/e2e/playwright';
import { docker, WEB_IMAGE } from '../../../ui-api/dashboard/e2e/real-machine';
import { BINARY, reserveSlot, run } from '../../../ui-api/dashboard/e2e/server';
import { Box, buildPackage } from '../support/box';
import { timed } from '../support/home';
import { Mirror, mainImage, PACKAGES } from '../support/mirror';
import { eventually } from '../support/real-apps/home';
import { ARCHITECTURE, Releases } from '../support/release-directory';

const TRY_IMAGES = join(import.meta.dirname, '../../../agent/package/try-images');
/** Its package needs https. Its image becomes healthy but has no page, and exists for one architecture. */
const BROKEN = 'vaultwarden';
const BROKEN_IMAGE = `FROM ${WEB_IMAGE}:1
USER root
RUN printf '#!/bin/sh\\n' >/healthcheck.sh && chmod +x /healthcheck.sh
STOPSIGNAL SIGKILL
ENTRYPOINT ["busybox", "httpd", "-f", "-p", "80", "-h", "/etc"]`;
/** The registry lacks its image. */
const MISSING = 'audiobookshelf';
/** It requires a stick. */
const INCOMPLETE = 'zigbee2mqtt';
/** The story installs it from the release. */
const PINNED = 'miniflux';

interface Trials {
  directory: string;
  mirror: Mirror;
  programs: string[];
  /** By package. */
  digests: Record<string, string>;
  /** The file with the joined results. */
  results: string;
}

test('published images are tried, and a release pins those that pass', {
  tag: ['@real', '@box', '@long'],
}, async () => {
  const programs = await listPrograms();
  test.setTimeout((20 + 10 * programs.length) * 60_000);
  const slot = await reserveSlot();
  const directory = mkdtempSync(join(tmpdir(), 'hearth-published-'));
  const [server, mirror] = [new Box(`pinned${slot.index}`), new Mirror(new Box(`mirror${slot.index}`))];
  const removeBoxes = () => server.remove().then(mirror.box.remove);
  try {
    await removeBoxes();
    await mirror.box.up();
    await mirror.start(directory);
    const digests = await timed('the images are published', () => publish(mirror, directory, programs));
    const trials = { directory, mirror, programs, digests, results: join(directory, 'joined/results.json') };
    await timed('the trials', () => tryInSlices(trials));
    expectTable(trials);
    const deb = await timed('the release', () => release(trials));
    await timed('a home with that release', () => usePins(trials, server, deb));
  } finally {
    mirror.stop();
    await removeBoxes();
    rmSync(directory, { recursive: true });
    slot.release();
  }
});

async function listPrograms(): Promise<string[]> {
  const images = (await docker('image', 'ls', '--format', '{{.Repository}}', 'hearth/app-*:1')).split('\n');
  const built = readdirSync(PACKAGES).filter((name) => images.includes(`hearth/app-${name}`));
  const programs = [...new Set([PINNED, ...(process.env.HEARTH_TEST_PACKAGES?.split(',') ?? built)])].sort();
  expect(built, 'the images that `testbed/test --long` builds').toEqual(expect.arrayContaining(programs));
  return programs;
}

async function publish(mirror: Mirror, directory: string, programs: string[]): Promise<Record<string, string>> {
  const digests: Record<string, string> = {};
  for (const name of programs) digests[name] = await mirror.publish(`hearth/app-${name}:1`, mainImage(name));
  await mirror.publish('hearth/app-postgres:1', 'postgres:17');
  await docker('pull', `${WEB_IMAGE}:1`);
  writeFileSync(join(directory, 'Dockerfile'), BROKEN_IMAGE);
  await run('sh', ['-c', `DOCKER_BUILDKIT=0 docker build --network none -t hearth/broken - <${directory}/Dockerfile`]);
  await mirror.publish('hearth/broken', mainImage(BROKEN), [ARCHITECTURE]);
  return digests;
}

async function tryInSlices({ directory, mirror, programs }: Trials): Promise<void> {
  const deb = await buildPackage(directory, '1.0.0');
  const complaints = [];
  for (const slice of [1, 2]) {
    const out = join(directory, `slice-${slice}`);
    const options = ['--mirror', mirror.box.name, '--slice', `${slice}/2`, '--out', out];
    const trial = new Program(TRY_IMAGES, ['run', deb, BROKEN, MISSING, ...programs, ...options]);
    const exitCode = await trial.exitCode;
    const failed = trial.output.match(/(?<=^error: these have failed or were not run: ).*/m)?.[0].split(', ') ?? [];
    expect(exitCode, trial.output).toBe(failed.length ? 1 : 0);
    complaints.push(...failed);
    cpSync(out, join(directory, 'joined'), { recursive: true });
  }
  await expect(run(TRY_IMAGES, ['table', '--out', join(directory, 'joined')])).rejects.toThrow('adguard-home');
  cpSync(join(directory, 'joined'), test.info().outputPath('results'), { recursive: true });
  console.log(readFileSync(join(directory, 'joined/results.md'), 'utf8'));
  expect(complaints.sort()).toEqual([MISSING, BROKEN]);
  expect(await docker('ps', '--all', '--quiet', '--filter', 'name=hearth-box-trial-')).toBe('');
}

function expectTable({ directory, programs, digests }: Trials): void {
  const table = readFileSync(join(directory, 'joined/results.md'), 'utf8').replace(/ +/g, ' ');
  const expectRow = (...cells: string[]) => expect(table).toContain(`| ${cells.join(' | ')} |\n`);
  expectRow('package', 'result', 'install', 'images', 'first page', 'restart', 'backup', 'restore', 'removal');
  for (const name of programs) {
    expectRow(name, name === INCOMPLETE ? 'incomplete' : 'passed', ...Array(7).fill('passed'));
    expect(table).toContain(`${mainImage(name)}@${digests[name]}`);
  }
  expectRow(MISSING, 'failed', 'failed', ...Array(6).fill('not tried'));
  expectRow(BROKEN, 'failed', 'passed', 'failed', 'failed', ...Array(4).fill('passed'));
  for (const line of [
    /^- install failed: ImagePullFailed: .*audiobookshelf/m,
    /^- images failed: vaultwarden\/server:\S+ does not exist for a\w+64/m,
    /^- first page failed: https:\/\/vaultwarden.local\/ answered with the status 404/m,
    /^- restore passed: it brought back a row in postgresql-17/m,
    /^- restore passed: it brought back a file in data/m,
    /^Not run: adguard-home, /m,
  ]) {
    expect(table).toMatch(line);
  }
  expect(readFileSync(join(directory, `joined/packages/${BROKEN}.log`), 'utf8')).toContain('=== first page failed');
}

/** Returns the released package. */
async function release({ directory, programs, digests, results }: Trials): Promise<string> {
  const releases = new Releases(directory);
  const contents = ['--notes', 'Pins', '--architecture', ARCHITECTURE, '--binary', BINARY, '--no-image'];
  const add = (...options: string[]) => releases.command('add', '--version', '1.0.0', ...contents, ...options);
  const passed = programs.filter((name) => name !== INCOMPLETE);
  const others = readdirSync(PACKAGES).filter((name) => !passed.includes(name) && name !== 'README.md');
  const allowing = (names: string[]) => ['--images', results, '--allow-unpinned', names.join()];

  const refusal = add(...allowing(others.filter((name) => ![BROKEN, 'immich'].includes(name))));
  await expect(refusal).rejects.toThrow(
    /immich: it was not tried\n +vaultwarden: images failed: .*; first page failed/,
  );
  await expect(add(...allowing(others), '--version', '1.0.1')).rejects.toThrow('for the version 1.0.0, not 1.0.1');
  expect(existsSync(releases.out)).toBe(false);

  await add(...allowing(others));
  const pins = JSON.parse(readFileSync(join(releases.out, '1.0.0/images.json'), 'utf8'));
  // The shared database of Miniflux is not among them.
  expect(pins.digests).toEqual(Object.fromEntries(passed.map((name) => [name, { [mainImage(name)]: digests[name] }])));
  expect(Object.keys(pins.unpinned)).toEqual(others);
  return join(releases.out, `1.0.0/hearth_1.0.0_${ARCHITECTURE}.deb`);
}

async function usePins({ directory, mirror, digests }: Trials, server: Box, deb: string): Promise<void> {
  const image = mainImage(PINNED);
  const install = async (file: string) => {
    await server.install(file);
    await eventually(() => server.run('cmp /usr/bin/hearth /proc/$(pgrep -f "hearth serve$")/exe && hearth get apps'));
  };
  const read = (object: string, path: string) => server.run(`hearth get ${object} -o 'jsonpath={${path}}'`);
  const runningDigest = (app: string) => read(`container/${app}-${PINNED}`, '.spec.image.digest');
  const upgrade = (app: string) => server.run(`hearth upgrade ${app} --yes && hearth wait app/${app}`);
  await mirror.boot(server);

  await test.step('an app of a release without pins keeps following its tag', async () => {
    await install(await buildPackage(directory, '0.9.0'));
    await server.run(`hearth install ${PINNED} --name earlier --yes`);
    await install(deb);
  });
  const moved = await mirror.publish(`hearth/app-${PINNED}:2`, image);
  await upgrade('earlier');
  expect(await runningDigest('earlier')).toBe(moved);
  await server.run('hearth uninstall earlier --data --yes --wait');

  await test.step('a new app gets the pinned image, although its tag has moved', async () => {
    await server.run(`hearth install ${PINNED} --yes`);
    await upgrade(PINNED);
    expect(await runningDigest(PINNED)).toBe(digests[PINNED]);
  });
  await test.step('the next release pins the new build, and offers it', async () => {
    writeFileSync(join(directory, 'digests.json'), JSON.stringify({ [PINNED]: { [image]: moved } }));
    await install(await buildPackage(directory, '1.0.1', BINARY, '--digests', join(directory, 'digests.json')));
    await upgrade(PINNED);
    expect(await runningDigest(PINNED)).toBe(moved);
  });
}
