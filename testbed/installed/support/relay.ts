/** A rented machine without Docker, which becomes the relay of a home on the internet of the tests. */
import { dirname, join } from 'node:path';
import { expect } from '../../../ui-api/dashboard/e2e/browser';
import { docker } from '../../../ui-api/dashboard/e2e/real-machine';
import { Box } from './box';
import { ACCESS, expectField, type HomeOnInternet, ipv4Of, reportNetwork, runAndApprove } from './internet';

const MACHINE = 4;

export const RELAY_ADDRESS = ipv4Of(MACHINE);

/** Installs the packages on a new box, calls `use`, and removes the box. `flags` are those of `testbed/box up`. */
export async function withRelay(
  home: HomeOnInternet,
  use: (relay: Box) => Promise<void>,
  flags: string[] = [],
): Promise<void> {
  const relay = new Box(`${home.server.name}-relay`);
  await relay.remove();
  try {
    await relay.up('--relay', ...flags);
    await plugIn(home, relay);
    await relay.copy(home.deb, '/var/tmp/hearth.deb');
    await relay.copy(join(dirname(home.deb), 'relay/hearth-relay.deb'), '/var/tmp/hearth-relay.deb');
    // A box inherits forwarding from this machine, and a rented one does not have it.
    const output = await relay.run(`sysctl --quiet net.ipv4.ip_forward=0
      apt-get install --yes --no-install-recommends /var/tmp/hearth.deb /var/tmp/hearth-relay.deb
      if command -v docker; then exit 1; fi`);
    expect(output).toContain('This machine is a relay');
    await use(relay);
  } catch (error) {
    await reportNetwork('relay', relay, 'hearth agent status; journalctl --unit hearth-agent; conntrack --dump');
    throw error;
  } finally {
    if (!process.env.HEARTH_TEST_KEEP_BOXES) await relay.remove();
  }
}

async function plugIn({ tell }: HomeOnInternet, relay: Box): Promise<void> {
  await tell(`plug ${MACHINE} ${await docker('inspect', '--format', '{{.State.Pid}}', `hearth-box-${relay.name}`)}`);
}

/** Boots it after a cut. A box loses its link with its network, and does not load the kernel's settings by itself. */
export async function bootRelay(home: HomeOnInternet, relay: Box): Promise<void> {
  await relay.boot();
  await relay.run('sysctl --quiet --load /etc/sysctl.d/60-hearth-relay.conf');
  await plugIn(home, relay);
}

export async function joinRelay(home: HomeOnInternet, relay: Box): Promise<void> {
  const command = `hearth remote relay ${RELAY_ADDRESS}`;
  await runAndApprove(home, command, ACCESS);
  await expectField(home, ACCESS, 'relay.publicKey', /=$/);
  const { code } = JSON.parse(await home.server.run(`${command} -o json 2>/dev/null`));
  await relay.run(`hearth agent join ${code}`);
  await expectField(home, ACCESS, 'relay.isConnected', 'true');
}
