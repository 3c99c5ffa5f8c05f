/** The package for arm64, under qemu-user with the processor of a Raspberry Pi 4. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { Program } from '../../../ui-api/dashboard/e2e/host';
import { eventually } from '../../../ui-api/dashboard/e2e/household';
import { reserveSlot, run } from '../../../ui-api/dashboard/e2e/server';
import { Releases, UNPINNED } from '../support/release-directory';

const LONG = { tag: ['@long'] };
const ARM64_BINARY = process.env.HEARTH_TEST_ARM64_BINARY ?? '';
const SCENARIOS = join(import.meta.dirname, '../../scenarios');
const QEMU = 'qemu-aarch64-static';
/** The kernel of a Raspberry Pi 5 has pages of this size, and cannot load a program that is aligned to less. */
const PAGE_BYTES = 16_384;
const TIMEOUT = 30 * 60_000;

let directory: string;
const unpacked = (path: string) => join(directory, 'root/usr', path);
const emulated = (path: string, ...words: string[]) => ['-cpu', 'cortex-a72', unpacked(path), ...words];

test.skip(!ARM64_BINARY, 'needs the executable that `testbed/test --long` builds');
test.describe.configure({ timeout: TIMEOUT });

test.beforeAll(async () => {
  // This hook does not get the limit of the tests.
  test.setTimeout(TIMEOUT);
  directory = mkdtempSync(join(tmpdir(), 'hearth-arm64-'));
  const releases = new Releases(directory);
  const contents = ['--architecture', 'arm64', '--binary', ARM64_BINARY, '--no-image', ...UNPINNED];
  await releases.command('add', '--version', '1.0.0', '--notes', 'For arm64', ...contents);
  await run('dpkg-deb', ['--extract', join(releases.out, '1.0.0/hearth_1.0.0_arm64.deb'), join(directory, 'root')]);
});
test.afterAll(() => rmSync(directory, { recursive: true }));

test('its programs are for arm64, and aligned for pages of 16 KiB', LONG, async () => {
  for (const path of ['bin/hearth', 'lib/hearth/caddy', 'lib/hearth/restic', 'lib/hearth/runc']) {
    const headers = await run('readelf', ['--wide', '--file-header', '--segments', unpacked(path)]);
    expect(headers, path).toContain('AArch64');
    const alignments = headers.match(/(?<=^ +LOAD .* )0x\w+$/gm)?.map(Number) ?? [0];
    expect(Math.min(...alignments), path).toBeGreaterThanOrEqual(PAGE_BYTES);
  }
  expect(await run(QEMU, emulated('lib/hearth/caddy', 'version'))).toMatch(/^v2\./);
});

test('it serves the fake machine', LONG, async () => {
  const slot = await reserveSlot();
  const [data, address] = [join(directory, 'data'), `127.0.0.1:${slot.port}`];
  const environment = { ...process.env, HEARTH_KUBECONFIG: join(data, 'admin.kubeconfig') };
  const hearth = (...words: string[]) => run(QEMU, emulated('bin/hearth', ...words), environment);
  const server = new Program(QEMU, emulated('bin/hearth', 'serve', '--fake', '--data-dir', data, '--listen', address));
  try {
    await eventually(async () => expect(server.output).toContain(' serving '));
    await hearth('install', 'vaultwarden', '--yes');
    await hearth('wait', 'app/vaultwarden');
    expect(await hearth('get', 'apps')).toMatch(/^vaultwarden .* Ready /m);
    const page = await run('curl', ['--fail', '--insecure', '--header', 'Accept: text/html', `https://${address}`]);
    expect(page).toContain('<script type="module"');
  } finally {
    server.process.kill('SIGKILL');
    await server.exitCode;
    slot.release();
  }
});

for (const name of [...readdirSync(SCENARIOS).filter((file) => file.endsWith('.yaml')), 'found']) {
  test(`it passes the scenarios of ${name}`, LONG, async () => {
    const cases = new Program(QEMU, emulated('bin/hearth', 'test', join(SCENARIOS, name), '--check', 'idempotent'));
    expect(await cases.exitCode, cases.output).toBe(0);
    expect(cases.output).toMatch(/[1-9]\d* passed, 0 failed/);
  });
}
