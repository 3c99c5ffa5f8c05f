/** After a restore on a new server, a WireGuard client connects with the configuration that it already has. */
import { approve } from '../../../ui-api/dashboard/e2e/approve';
import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { DASHBOARD, eventually, open, passwordOf, press, setUp, signIn } from '../../../ui-api/dashboard/e2e/household';
import { HAS_REAL_MACHINE } from '../../../ui-api/dashboard/e2e/real-machine';
import { t } from '../../../ui-api/dashboard/e2e/texts';
import { installHearth, restoreInBrowser, setUpBackups, withBackupDisk } from '../support/backups';
import { apply, type Boxes, expectStatus, SERVER_DATA, timed } from '../support/home';

const LONG = { tag: ['@real', '@box', '@long'] };
const [ENDPOINT, TUNNEL] = ['vpn.example.org', '10.213.57.1'];
const REQUEST = `curl --fail --silent --show-error --max-time 3 http://${TUNNEL}/hearth/v1/sign-in`;
const texts = t.restores.checklist;

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 20 * 60_000 });

/** Points the endpoint's hostname at the server, as dynamic DNS would, and turns the laptop's tunnel on. */
async function startTunnel({ server, laptop }: Boxes): Promise<void> {
  const address = await server.run("ip -4 -brief address show eth0 | grep -oP '[0-9.]+(?=/)'");
  await laptop.run(`hosts=$(grep -v ${ENDPOINT} /etc/hosts); printf '%s\\n' "$hosts" '${address} ${ENDPOINT}' >/etc/hosts
    wg-quick down home >/dev/null 2>&1 || true; wg-quick up home >/dev/null 2>&1`);
}

test('an unchanged WireGuard client connects once it is re-enabled, and not before', LONG, ({ launchOptions }) =>
  withBackupDisk(launchOptions, 'debian-12', async (boxes) => {
    const { server, laptop } = boxes;
    const publicKey = () => server.run('wg show wg-hearth public-key');

    await timed('Anna pairs her laptop and a tablet', async () => {
      await setUp(boxes, DASHBOARD, await installHearth(boxes));
      await apply(server, 'RemoteAccess', 'home', { wireguard: { endpoint: ENDPOINT, stunServers: [] } });
      await expectStatus(server, 'remoteaccess/home', 'NeedsYou ApprovalRequired');
      await server.run('hearth agent approve remoteaccess/home --yes');
      await eventually(() => server.run("hearth get remoteaccess/home -o 'jsonpath={.status.publicKey}' | grep ."));
      for (const name of ['tablet', 'laptop']) {
        const settings = await server.run(`hearth remote add ${name} -n anna --no-wait --dns=false 2>/dev/null`);
        // The laptop is on the LAN, where the server's address is also the endpoint.
        const file = settings.replace(/AllowedIPs = .*/, `AllowedIPs = ${TUNNEL}/32`);
        await laptop.run(`echo '${file}' >/etc/wireguard/home.conf`);
        await startTunnel(boxes);
        await eventually(() => laptop.run(REQUEST));
        await expectStatus(server, `remotedevice/${name} -n anna`, 'Ready');
      }
    });
    const [serverKey, privateKey] = [await publicKey(), await server.run('wg show wg-hearth private-key')];
    const backupKey = await timed('the first backup', () => setUpBackups(server));

    const anna = await timed('the restore on a new server', async () => {
      await boxes.replaceServer();
      const code = await installHearth(boxes);
      const page = await open(boxes, DASHBOARD);
      await restoreInBrowser(page, code, backupKey);
      await signIn(page, 'Anna');
      await page.getByRole('link', { name: texts.open }).click();
      return page;
    });

    await timed('approving remote access admits no device', async () => {
      await expectStatus(server, 'remoteaccess/home', 'NeedsYou ApprovalRequired');
      expect(await server.run('hearth backup checklist')).toMatch(/remoteaccess\/home.*anna\/laptop.*anna\/tablet/s);
      await anna
        .getByRole('region', { name: texts.tasks })
        .getByRole('button', { name: t.issues.approval.button })
        .click();
      await approve(anna, passwordOf('anna'));
      await eventually(async () => expect(await publicKey()).toBe(serverKey));
      await startTunnel(boxes);
      for (let attempt = 0; attempt < 3; attempt++) await expect(laptop.run(REQUEST)).rejects.toThrow();
      expect(await laptop.run('wg show home latest-handshakes')).toMatch(/\s0$/);
      expect(await server.run('wg show wg-hearth peers')).toBe('');
    });

    await timed('Anna re-enables only her laptop', async () => {
      await expect(anna.getByRole('checkbox', { checked: false })).toHaveCount(2);
      await anna.screenshot({ path: test.info().outputPath('checklist.png'), fullPage: true });
      await anna.getByRole('checkbox', { name: 'laptop' }).check();
      await press(anna, texts.enable);
      await anna.getByLabel(t.account.currentPassword).fill(passwordOf('anna'));
      await anna.getByRole('dialog').getByRole('button', { name: texts.enable }).click();
      await eventually(() => laptop.run(REQUEST));
      expect(await server.run('wg show wg-hearth peers')).toBe(await laptop.run('wg show home public-key'));
    });

    const findKey = `grep -rlF -e '${privateKey}' ${SERVER_DATA}; journalctl | grep -F -e '${privateKey}'`;
    expect(await server.run(`{ ${findKey}; } || true`)).toBe('');
  }),
);
