/** The measurements of `testbed/benches/relay`. */
import type { Computer } from '../../../ui-api/dashboard/e2e/host';
import { eventually } from '../../../ui-api/dashboard/e2e/household';
import { expect, test } from '../../../ui-api/dashboard/e2e/playwright';
import type { Box } from '../support/box';
import { expectStatus } from '../support/home';
import { ACCESS, CURL, expectRecords, runAndApprove, withInternet } from '../support/internet';
import { joinRelay, RELAY_ADDRESS, withRelay } from '../support/relay';
import { ALBUM, ENDPOINT, exposeAlbum, PHONE_FILE, TUNNEL_ADDRESS, TUNNEL_UP } from '../support/visits';

const FILM_MEGABYTES = 200;
const ROUNDS = 12;
/** A download ends after this long at the latest, so that all rounds take under five minutes. */
const SECONDS = 5;
const [PLAIN_RELAY, PLAIN_HOME] = ['10.99.0.1', '10.99.0.2'];
const PLAIN_PORT = 7443;

/** A second tunnel between the two machines, with WireGuard's defaults. The home dials here too. */
async function startPlainTunnel(server: Box, relay: Box): Promise<void> {
  const makeKey = (box: Box) => box.run('umask 077; wg genkey | tee /run/plain.key | wg pubkey');
  const start = (box: Box, own: string, settings: string) =>
    box.run(`ip link add plain type wireguard 2>/dev/null || wireguard-go plain >/dev/null 2>&1
      wg set plain private-key /run/plain.key ${settings} allowed-ips 10.99.0.0/24
      ip address add ${own}/24 dev plain; ip link set plain up`);
  const [homeKey, relayKey] = [await makeKey(server), await makeKey(relay)];
  await start(relay, PLAIN_RELAY, `listen-port 51900 peer ${homeKey}`);
  await start(server, PLAIN_HOME, `peer ${relayKey} endpoint ${RELAY_ADDRESS}:51900 persistent-keepalive 25`);
  // The least that lets a visitor use it.
  await relay.run(`iptables -w -t nat -A PREROUTING -p tcp --dport ${PLAIN_PORT} -j DNAT --to-destination ${PLAIN_HOME}:443
    iptables -w -t nat -A POSTROUTING -o plain -j MASQUERADE`);
}

/** Returns megabytes a second. curl exits with 28 when the time is up. */
async function download(client: Computer, address: string, seconds = SECONDS): Promise<number> {
  const output = await client.run(`${CURL} --max-time ${seconds} --connect-to ::${address} --output /dev/null \
    --write-out '%{http_code} %{speed_download}' https://${ALBUM}/film 2>/dev/null || [ $? = 28 ]`);
  const [status, speed] = output.split(' ');
  expect(status, `the download from ${address}`).toBe('200');
  return Number(speed) / 1e6;
}

const median = (values: number[]) => [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;

function describe(speeds: number[], plain: number[]): string {
  const ratios = speeds.map((speed, round) => speed / (plain[round] ?? Number.NaN));
  const range = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
  return `${median(speeds).toFixed(1)} MB/s, ratio ${median(ratios).toFixed(2)} (${range})`;
}

test('relay', ({ launchOptions }) => {
  test.setTimeout(0);
  return withInternet(launchOptions, FILM_MEGABYTES, (home) =>
    withRelay(home, async (relay) => {
      const { server, phone, stranger } = home;
      await home.browser.close();
      await home.tell('ipv4 2');
      await joinRelay(home, relay);
      await runAndApprove(home, 'hearth remote on', ACCESS);
      await expectStatus(server, ACCESS, 'Ready');
      await exposeAlbum(home);
      await expectRecords(home, ENDPOINT, 'A', [RELAY_ADDRESS]);
      const file = await server.run('hearth remote add phone -n ben --no-wait --dns=false 2>/dev/null');
      await phone.run(`umask 077; echo '${file}' >${PHONE_FILE}; ${TUNNEL_UP}`);
      await startPlainTunnel(server, relay);
      await relay.copy(`${home.directory}/root.crt`, '/run/root.crt');

      const way = (client: Computer, address: string) => ({ client, address, speeds: [] as number[] });
      const ways = [
        way(relay, `${PLAIN_HOME}:443`),
        way(stranger, `${RELAY_ADDRESS}:${PLAIN_PORT}`),
        way(stranger, `${RELAY_ADDRESS}:443`),
        way(phone, `${TUNNEL_ADDRESS}:443`),
      ] as const;
      for (const { client, address } of ways) await eventually(() => download(client, address, 2));
      for (let round = 0; round < ROUNDS; round++) {
        // Each way has each place equally often.
        const first = round % ways.length;
        for (const { client, address, speeds } of [...ways.slice(first), ...ways.slice(0, first)]) {
          speeds.push(await download(client, address));
        }
      }
      const [plain, forwarded, visitor, device] = ways;
      console.log(`a plain tunnel: ${median(plain.speeds).toFixed(1)} MB/s`);
      console.log(`a visitor through the relay: ${describe(visitor.speeds, plain.speeds)}`);
      console.log(`a visitor through the plain tunnel: ${describe(forwarded.speeds, plain.speeds)}`);
      console.log(`the relay against that: ${describe(visitor.speeds, forwarded.speeds)}`);
      console.log(`a phone's tunnel through the relay: ${describe(device.speeds, plain.speeds)}`);
    }),
  );
});
