/** A bare Debian installs Hearth from the apt repository of a release, by the commands of the manual. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '../../ui-api/dashboard/e2e/browser';
import { DASHBOARD, eventually } from '../../ui-api/dashboard/e2e/household';
import { HAS_REAL_MACHINE } from '../../ui-api/dashboard/e2e/real-machine';
import { Box } from './box';
import { Releases } from './releases';

const LONG = { tag: ['@real', '@box', '@long'] };

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 30 * 60_000 });

for (const platform of ['debian-12', 'debian-13']) {
  test(`a bare ${platform} installs from the repository`, LONG, async () => {
    const directory = mkdtempSync(join(tmpdir(), 'hearth-repository-'));
    const releases = new Releases(directory);
    const box = new Box(`apt-${platform}`);
    try {
      await releases.add('1.0.0');
      await box.remove();
      await box.up('--bare', '--platform', platform);
      await releases.serve(box, async () => {
        await test.step('the commands of the manual', () => install(box, releases));
        await test.step('apt follows the releases', () => followReleases(box, releases));
      });
    } finally {
      await box.remove();
      rmSync(directory, { recursive: true });
    }
  });
}

/** The lines of the first block of commands under a heading. */
function commandsOfManual(heading: string): string[] {
  const manual = readFileSync(join(import.meta.dirname, '../../docs/install.md'), 'utf8');
  const block = manual.split(`\n## ${heading}\n`)[1]?.match(/```sh\n(.*?)\n```/s)?.[1];
  if (!block) throw new Error(`the manual has no commands under "${heading}"`);
  return block.split('\n');
}

async function install(box: Box, { url }: Releases): Promise<void> {
  const type = (lines: string[]) => box.run(['sudo() { "$@"; }', ...lines].join('\n').replace('=ADDRESS', `=${url}`));
  const commands = commandsOfManual('Install the package');
  await box.run(`echo 'APT::Get::Assume-Yes "true";' >/etc/apt/apt.conf.d/yes`);
  expect(await type(commands.slice(0, -1))).not.toMatch(/^(W|Warning|N|Notice):.*127\.0\.0\.1/m);
  // The box loses its way out before Hearth starts, but keeps a default route, as a machine at home has one.
  await box.run(`
    apt-get install --download-only hearth
    ip route replace default dev eth0; echo nameserver 127.0.0.1 >/etc/resolv.conf`);
  const output = await type(commands.slice(-1));
  expect(output).toContain('Hearth 1.0.0 is running.');
  expect(output).toContain('setup code');
  expect(output).not.toContain('Setting up linux-image');
  await eventually(() => box.run(`curl --fail --max-time 5 --header Accept:text/html ${DASHBOARD} | grep -i '<html'`));
  await box.run('systemctl is-active docker; systemctl is-active smbd');
}

async function followReleases(box: Box, releases: Releases): Promise<void> {
  const onlyHearth = '-o Dir::Etc::sourcelist=sources.list.d/hearth.sources -o Dir::Etc::sourceparts=-';
  const findCandidate = () => box.run(`apt-get ${onlyHearth} --error-on=any update; apt-cache policy hearth`);
  await releases.add('1.1.0', '/bin/true');
  expect(await findCandidate()).toContain('Candidate: 1.1.0');
  await releases.withdraw('1.1.0');
  // The web server compares the times of files in whole seconds.
  await box.run('rm /var/lib/apt/lists/*InRelease');
  expect(await findCandidate()).toContain('Candidate: 1.0.0');

  const signed = join(releases.out, 'dists/stable/InRelease');
  writeFileSync(signed, readFileSync(signed, 'utf8').replace('Components: main', 'Components: main other'));
  await box.run('rm /var/lib/apt/lists/*InRelease');
  await expect(findCandidate()).rejects.toThrow(/is not signed/);
}
