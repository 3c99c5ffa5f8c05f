/** Follows the README on a fresh machine: the demo, its example, `--stop`, and then the package. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { eventually } from '../../../ui-api/dashboard/e2e/household';
import { HAS_REAL_MACHINE } from '../../../ui-api/dashboard/e2e/real-machine';
import { BINARY, run } from '../../../ui-api/dashboard/e2e/server';
import type { Box } from '../support/box';
import { type Boxes, expectWorking, installHome, timed, withBoxes } from '../support/home';

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 15 * 60_000 });

const REPOSITORY = join(import.meta.dirname, '../../..');
const README = readFileSync(join(REPOSITORY, 'README.md'), 'utf8');
const STOP_SERVICES = 'systemctl stop docker.socket docker containerd smbd nmbd; systemctl stop avahi-daemon.*';
const SOURCE = 'source testbed/.run/demo.env';
const LISTENERS = 'ss --no-header --listening --tcp --udp --numeric | grep -v 127.0.0.11 || true';

const block = (language: string): string => README.split(`\`\`\`${language}\n`)[1]?.split('```')[0] ?? '';

/** Runs a command of the README in the clone. */
function follow(server: Box, command: string, prefix = ''): Promise<string> {
  expect(README).toContain(command);
  return server.run(`cd /root/hearth; HEARTH_BINARY=$PWD/hearth bash -ec '${prefix}${command}'`);
}

test('the README works from top to bottom', { tag: ['@real', '@box', '@long'] }, ({ launchOptions }) =>
  withBoxes(launchOptions, ['--demo'], async (boxes) => {
    const { server, laptop } = boxes;
    const visit = () => laptop.run('curl --fail --no-progress-meter --max-time 5 http://notes.local');
    await provideClone(boxes);
    await server.run(STOP_SERVICES);

    expect(await timed('the demo starts', () => follow(server, 'testbed/run'))).toContain('Hello from the sample app');
    await timed('the example', () => followExample(server));
    await eventually(async () => expect(await visit()).toContain('Hello'));
    await timed('the demo stops', () => stopDemo(server));

    await follow(server, 'testbed/run');
    await eventually(async () => expect(await visit(), 'the demo has kept its data').toContain('Hello'));
    await stopDemo(server);

    await expectWorking(await installHome(boxes));
    expect(await server.run('docker ps --quiet --filter name=^demo')).toBe('');
    await expect(follow(server, 'testbed/run')).rejects.toThrow('testbed/run --fake');
  }),
);

/** The box has no network, so it gets the scripts with their downloads, and an executable instead of a compiler. */
async function provideClone({ server, directory }: Boxes): Promise<void> {
  const archive = join(directory, 'clone.tar');
  const scripts = ['run', 'setup', 'images', 'sample', 'machine'].map((name) => `testbed/${name}`);
  const downloads = ['bin/caddy', 'bin/restic', 'bin/docker-registry', 'tools/caddy.sources', 'tools/restic.sources'];
  const files = [...scripts, ...downloads.map((name) => `testbed/.run/${name}`), 'agent/package/lib'];
  await run('tar', ['--create', '--dereference', '--file', archive, '--directory', REPOSITORY, ...files]);
  await server.copy(archive, '/root/hearth/clone.tar');
  await server.copy(BINARY, '/root/hearth/hearth');
  await server.run('cd /root/hearth; tar --extract --file clone.tar; ln -s /bin/false /usr/local/bin/cc');
}

async function followExample(server: Box): Promise<void> {
  await server.run(`cat >/root/hearth/notes.yaml <<'END'\n${block('yaml')}END`);
  const outputs: string[] = [];
  for (const [, command = ''] of block('console').matchAll(/^\$ (.*)/gm)) {
    // `diff` exits with 1 if there are differences.
    outputs.push(await follow(server, command, `${SOURCE}; set +e; trap "exit 0" EXIT; `));
  }
  const shown = ['Ready at http://notes.local', 'Memory limit: 256 MiB → 64 MiB', 'no differences', 'DriftEnded'];
  for (const text of [SOURCE, ...shown]) expect(README).toContain(text);
  expect(outputs.join('\n')).toMatch(new RegExp(shown.join('.*'), 's'));
}

async function stopDemo(server: Box): Promise<void> {
  await follow(server, 'testbed/run --stop');
  expect(await server.run(LISTENERS)).toBe('');
  expect(await server.run("ps -eo comm | grep -E 'hearth|caddy|docker|containerd|smbd|avahi' || true")).toBe('');
  expect(await server.run('iptables-save | grep demo- || true')).toBe('');
}
