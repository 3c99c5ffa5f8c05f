/** Docker is down for five minutes: the agent notifies a real ntfy server over HTTPS, and reaches nothing on its own machine. */

import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { eventually } from '../../../ui-api/dashboard/e2e/household';
import { HAS_REAL_MACHINE } from '../../../ui-api/dashboard/e2e/real-machine';
import { run } from '../../../ui-api/dashboard/e2e/server';
import { serverText } from '../../../ui-api/dashboard/e2e/texts';
import type { Box } from '../support/box';
import { apply, type Boxes, timed, withBoxes } from '../support/home';
import { addressOf } from '../support/real-apps/home';

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 35 * 60_000 });

const MINUTE = 60_000;
/** The topic is a credential. */
const TOPIC = 'topic-7f3a9c';
const PORT = 8099;
const COPY = '/var/lib/hearth/agent/outage-channels.json';
const TEST = 'Test notification';
const DOWN = 'Docker is not running';

/** Starts a listener that records each connection in `/root/connections`, and redirects to the caller's loopback. */
const listen = (box: Box, address: string) =>
  box.run(`touch /root/connections; cat >/root/listen.pl <<'END'
use IO::Socket::INET;
my $listener = IO::Socket::INET->new(LocalAddr => '${address}:${PORT}', Listen => 8) or die;
while (my $client = $listener->accept) {
  system 'echo connected >>/root/connections';
  sysread $client, my $request, 65536;
  print $client "HTTP/1.1 307 Moved\\r\\nLocation: http://127.0.0.1:${PORT}/\\r\\nContent-Length: 0\\r\\n\\r\\n";
}
END
systemd-run perl /root/listen.pl`);

/** The server trusts ntfy's certificate, and resolves its hostname through a DNS server on loopback. */
async function startServices({ server, laptop }: Boxes): Promise<void> {
  const address = await addressOf(laptop);
  await laptop.copy(await run('sh', ['-c', 'command -v ntfy']), '/usr/local/bin/ntfy');
  await laptop.run(`openssl req -x509 -newkey rsa:2048 -nodes -keyout /root/key.pem -out /root/cert.pem -days 2 \
      -subj /CN=ntfy -addext subjectAltName=DNS:ntfy.example.org -addext basicConstraints=CA:FALSE
    systemd-run ntfy serve --listen-http :80 --listen-https :443 --key-file /root/key.pem --cert-file /root/cert.pem`);
  await server.run(`echo '${await laptop.run('cat /root/cert.pem')}' >/usr/local/share/ca-certificates/ntfy.crt
    update-ca-certificates
    dnsmasq --conf-file=/dev/null --no-resolv --no-hosts --bind-interfaces --listen-address=127.0.0.1 --local=/example.org/ \
      --host-record=ntfy.example.org,${address} --host-record=rebind.example.org,127.0.0.1`);
  await listen(server, '127.0.0.1');
  await listen(laptop, address);
  await eventually(() => server.run('curl --fail --no-progress-meter https://ntfy.example.org/v1/health'));
}

async function addChannels({ server, laptop }: Boxes): Promise<void> {
  const add = `hearth notify add phone --ntfy https://ntfy.example.org/${TOPIC} --severity error`;
  await server.run(add);
  const webhooks = [
    ['loopback', '127.0.0.1', 'OnThisServer'],
    ['rebind', 'rebind.example.org', 'OnThisServer'],
    ['own', await addressOf(server), 'OnThisServer'],
    ['redirect', await addressOf(laptop), 'Reported'],
  ] as const;
  for (const [name, host] of webhooks) {
    const spec = { webhook: { url: `http://${host}:${PORT}/` }, minimumSeverity: 'Error' };
    await apply(server, 'NotificationChannel', name, spec);
  }
  await eventually(async () => {
    const table = await server.run('hearth get channels');
    for (const [name, , reason] of webhooks) expect(table).toMatch(new RegExp(`^${name} .* ${reason} `, 'm'));
    const message = await server.run('hearth get channel/phone -o jsonpath={.status.outages.message}');
    expect(message).toBe(serverText('OutagesReported'));
  });
  expect(await server.run(`stat --format '%U %a' ${COPY}`)).toBe('root 600');
}

test('an outage is sent once, and so is the recovery', { tag: ['@real', '@box', '@long'] }, ({ launchOptions }) =>
  // That box has bubblewrap.
  withBoxes(launchOptions, ['--git'], async (boxes) => {
    const { server, laptop, deb } = boxes;
    const titles = async () => {
      const lines = await laptop.run(`curl --fail --no-progress-meter 'http://127.0.0.1/${TOPIC}/json?poll=1'`);
      return lines.split('\n').map((line) => JSON.parse(line).title);
    };
    const expectTitles = (expected: string[]) =>
      expect.poll(titles, { timeout: 5 * MINUTE, intervals: [2000] }).toEqual(expected);
    await startServices(boxes);
    await server.install(deb);
    await eventually(() => server.run('hearth get channels'));
    await addChannels(boxes);

    await timed('restarts are silent', async () => {
      await server.run('systemctl restart hearth-agent');
      await eventually(() => server.run('docker restart hearth-server'));
      await eventually(() => server.run('hearth get channels'));
      // The downtime of the restarts is forgotten after a minute.
      await sleep(1.5 * MINUTE);
      expect(await titles()).toEqual([TEST]);
    });
    await timed('Docker is stopped', async () => {
      await server.run('systemctl stop docker.socket docker');
      await sleep(4 * MINUTE);
      expect(await titles()).toEqual([TEST]);
      await expectTitles([TEST, DOWN]);
      await eventually(() => laptop.run('test -s /root/connections'));
    });
    await timed('the agent restarts, and Docker is started', async () => {
      // The agent's unit would start Docker.
      await server.run('systemctl mask --runtime docker.socket docker; systemctl restart hearth-agent');
      await sleep(0.5 * MINUTE);
      await server.run('systemctl unmask --runtime docker.socket docker; systemctl start docker');
      await expectTitles([TEST, DOWN, `Resolved: ${DOWN}`]);
      await sleep(0.5 * MINUTE);
      expect(await titles()).toHaveLength(3);
    });
    await timed('the server is killed', async () => {
      await server.run('docker kill hearth-server');
      await sleep(4 * MINUTE);
      await expectTitles([TEST, DOWN, `Resolved: ${DOWN}`, 'Hearth was stopped']);
      await server.run('docker start hearth-server');
      await eventually(() => server.run('hearth get channels'));
    });

    expect(await server.run('cat /root/connections')).toBe('');
    const journal = await server.run('journalctl --output verbose --unit "hearth*"');
    expect(journal).toContain('sent an outage notification');
    expect(journal).not.toContain(TOPIC);
    await server.run('hearth support bundle --yes --out /root/support.tar');
    expect(await server.run(`grep --count ${TOPIC} /root/support.tar || true`)).toBe('0');
    await server.run('hearth delete channel/phone');
    await eventually(async () => expect(await server.run(`cat ${COPY}`)).not.toContain(TOPIC));
  }),
);
