/** A bare Debian installs Hearth from the apt repository of a release, by the commands of the manual. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { DASHBOARD, eventually } from '../../../ui-api/dashboard/e2e/household';
import { HAS_REAL_MACHINE } from '../../../ui-api/dashboard/e2e/real-machine';
import { Box } from '../support/box';
import { commandsOfManual } from '../support/manual';
import { Releases } from '../support/release-directory';

const LONG = { tag: ['@real', '@box', '@long'] };

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 30 * 60_000 });

for (const platform of ['debian-12', 'debian-13']) {
  test(`a bare ${platform} installs from the repository`, LONG, () =>
    withBareBox(`apt-${platform}`, platform, async (box, releases) => {
      await test.step('the commands of the manual', () => install(box, releases));
      await test.step('apt follows the releases', () => followReleases(box, releases));
    }),
  );

  test(`a bare ${platform} becomes a relay from the repository`, LONG, () =>
    withBareBox(`apt-relay-${platform}`, platform, async (box, releases) => {
      const output = await typeCommands(box, releases, commandsOfManual('network/relay.md', 'Set up a relay')[0]);
      expect(output).toContain('This machine is a relay');
      await box.run('hearth agent status; if command -v docker || command -v smbd; then exit 1; fi');
    }),
  );
}

async function withBareBox(
  name: string,
  platform: string,
  use: (box: Box, releases: Releases) => Promise<void>,
): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'hearth-repository-'));
  const releases = new Releases(directory);
  const box = new Box(name);
  try {
    await releases.add('1.0.0');
    await box.remove();
    await box.up('--bare', '--platform', platform);
    await releases.serve(box, () => use(box, releases));
  } finally {
    await box.remove();
    rmSync(directory, { recursive: true });
  }
}

/** Returns the output of the last command, which must be the one with which apt installs Hearth. */
async function typeCommands(box: Box, { url }: Releases, commands: string[]): Promise<string> {
  const type = (...lines: string[]) =>
    box.run(['sudo() { "$@"; }; cd /root', ...lines].join('\n').replace('=ADDRESS', `=${url}`));
  const last = commands.at(-1) ?? '';
  await box.run(`echo 'APT::Get::Assume-Yes "true";' >/etc/apt/apt.conf.d/yes`);
  expect(await type(...commands.slice(0, -1))).not.toMatch(/^(W|Warning|N|Notice):.*127\.0\.0\.1/m);
  await type(`${last} --download-only`);
  // The box loses its way out before Hearth starts, but keeps a default route, as a machine at home has one.
  await box.run('ip route replace default dev eth0; echo nameserver 127.0.0.1 >/etc/resolv.conf');
  return type(last);
}

async function install(box: Box, releases: Releases): Promise<void> {
  const output = await typeCommands(box, releases, commandsOfManual('start/install.md', 'Install the package')[0]);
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
