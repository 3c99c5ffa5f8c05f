/**
 * One app on the internet, with the installed package. The server has a public address, as if a router forwarded every port,
 * and the laptop reaches that from a public address of its own.
 */
import { approve } from '../../../ui-api/dashboard/e2e/approve';
import { addSecondFactor, codeField, codeOf } from '../../../ui-api/dashboard/e2e/authenticator';
import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { DASHBOARD, eventually, passwordOf, press, signIn, smbclient } from '../../../ui-api/dashboard/e2e/household';
import type { Page } from '../../../ui-api/dashboard/e2e/playwright';
import { HAS_REAL_MACHINE } from '../../../ui-api/dashboard/e2e/real-machine';
import { run } from '../../../ui-api/dashboard/e2e/server';
import { t } from '../../../ui-api/dashboard/e2e/texts';
import { DOMAIN, withDomainServers } from '../support/domain-servers';
import { applyApp, type Boxes, expectStatus, expectWorking, installHome, timed, withBoxes } from '../support/home';
import { NGINX_PORT, startNginx } from '../support/nginx';
import { openStream, STREAM_PATH, STREAMING } from '../support/streams';

const PUBLIC = ['203.0.113.5', '[2001:db8:1::5]'];

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 20 * 60_000 });

async function addPublicAddresses({ server, laptop }: Boxes): Promise<void> {
  for (const box of [server, laptop]) await run('sh', ['-c', `${box.visit} sysctl net.ipv6.conf.all.disable_ipv6=0`]);
  await server.run(`ip address add 203.0.113.5/32 dev lo; ip route add 198.51.100.9 dev eth0
    ip address add 2001:db8:1::5/64 dev eth0 nodad; ip route add 2001:db8:2::9 dev eth0`);
  await laptop.run(`ip address add 198.51.100.9/32 dev lo; ip route add 203.0.113.5 dev eth0 src 198.51.100.9
    ip address add 2001:db8:2::9/64 dev eth0 nodad; ip route add 2001:db8:1::5 dev eth0`);
}

async function approveOnHome(anna: Page, warning: string): Promise<void> {
  await anna.goto(DASHBOARD);
  await press(anna, t.issues.approval.button);
  await expect(anna.getByRole('dialog')).toContainText(warning);
  await approve(anna, passwordOf('anna'));
}

/** nginx reaches Hearth from the loopback, so its visitors differ only in its header. */
async function visitThroughNginx(boxes: Boxes, anna: Page): Promise<void> {
  const { server, laptop } = boxes;
  await startNginx(boxes);
  const through = (target: string) => `curl --silent --no-buffer --connect-to '::${target}:${NGINX_PORT}'`;
  const expectOnlyLanServed = async () => {
    for (const url of ['http://notes.local/', `${DASHBOARD}/healthz`]) {
      await eventually(() => laptop.run(`${through('hearth.local')} --fail --max-time 5 ${url}`));
      for (const target of PUBLIC)
        expect(await laptop.run(`${through(target)} --max-time 5 ${url}`), url).toContain('Local network only');
    }
  };
  await expectOnlyLanServed();

  await server.run('hearth set homenetwork/home reach=Everybody');
  const url = `http://notes.local${STREAM_PATH}`;
  const lan = await openStream(laptop, `${through('hearth.local')} ${url}`);
  const forwarded = await openStream(laptop, `${through('203.0.113.5')} ${url}`);
  const direct = await openStream(laptop, `curl --silent --no-buffer --connect-to ::203.0.113.5: ${url}`);
  await server.run('hearth set homenetwork/home reach=Home');
  await Promise.all([forwarded.expectEnded(), direct.expectEnded()]);
  await lan.expectOpen();

  const health = () => server.run('hearth health || true');
  const withinMinutes = (attempt: () => Promise<void>) => expect(attempt).toPass({ timeout: 4 * 60_000 });
  await withinMinutes(async () => expect(await health()).toContain('trustedProxies=127.0.0.1'));
  await anna.goto(DASHBOARD);
  await anna.screenshot({ path: test.info().outputPath('undeclared.png') });
  await press(anna, t.issues.fixes.DeclareProxy?.title('127.0.0.1') ?? '');
  await withinMinutes(async () => expect(await health()).not.toContain('undeclared'));
  await expectOnlyLanServed();
  await server.run('systemctl stop nginx; hearth set homenetwork/home trustedProxies-');
}

test('one app answers the internet, and nothing else does', { tag: ['@real', '@box', '@long'] }, ({ launchOptions }) =>
  withBoxes(launchOptions, [], (boxes) =>
    withDomainServers(boxes, 86_400, async ({ address, token, declare, browse }) => {
      const home = await installHome(boxes);
      const { server, laptop, anna, ben } = home;
      await applyApp(server, 'notes', STREAMING);
      await server.run(`echo '${token}' | ${await declare()}`);
      await addPublicAddresses(boxes);
      await server.run(`hearth set homenetwork/home publicAddress=${PUBLIC[0]}`);
      const port = await server.run('hearth get route/notes -o jsonpath={.spec.port}');
      const curl = "curl --silent --max-time 5 --cacert /root/root.crt --output /dev/null --write-out '%{http_code}'";
      const expectAnswers = async (statuses: Record<string, number>, targets = PUBLIC) => {
        for (const target of targets) {
          for (const [url, status] of Object.entries(statuses)) {
            const request = `${curl} --connect-to '::${target}:' ${url.replace('DOMAIN', DOMAIN)}`;
            await eventually(async () => expect(await laptop.run(request), request).toBe(`${status}`));
          }
        }
      };

      await timed('an undeclared nginx serves only the LAN', () => visitThroughNginx(boxes, anna));

      await timed('only the approved app answers, only over https, and over IPv4 and IPv6', async () => {
        await server.run('hearth expose notes --yes');
        await expectStatus(server, 'exposure/notes', 'NeedsYou ApprovalRequired');
        await expectAnswers({ 'https://notes.DOMAIN': 403 });
        await approveOnHome(anna, 'Anyone on the internet can reach notes');
        await expectAnswers({
          'https://notes.DOMAIN': 200,
          'http://notes.DOMAIN': 403,
          [`http://notes.DOMAIN:${port}`]: 403,
          '--insecure https://notes.local': 403,
          'https://diary.DOMAIN': 403,
          'https://hearth.DOMAIN/hearth/v1/whoami': 403,
        });
        await eventually(() => server.run('hearth expose'));
        await eventually(() => laptop.run(`getent hosts notes.${DOMAIN} | grep ${PUBLIC[0]}`));
        const share = laptop.run(`${smbclient('ben', 'ben').replace('hearth.local', PUBLIC[0] ?? '')} -c ls`);
        await expect(share).rejects.toThrow('Connection to 203.0.113.5 failed');
      });

      await timed('Ben signs in from outside with a second factor, and gets no dashboard', async () => {
        await ben.goto(`${DASHBOARD}/account`);
        const key = await addSecondFactor(ben, passwordOf('ben'));
        await server.run('hearth expose diary -n ben --yes');
        await expectStatus(server, 'exposure/diary -n ben', 'NeedsYou ApprovalRequired');
        await server.run('hearth agent approve exposure/diary --yes');
        await expectAnswers({ 'https://diary.DOMAIN': 401, 'https://hearth.DOMAIN/hearth/v1/overview': 403 });
        for (const name of ['diary', 'hearth'])
          await eventually(() => laptop.run(`getent hosts ${name}.${DOMAIN} | grep ${PUBLIC[0]}`));
        await browse(launchOptions, async (browser) => {
          const page = await browser.newPage({ ignoreHTTPSErrors: false });
          await page.goto(`https://diary.${DOMAIN}/`);
          await signIn(page, 'Ben');
          await codeField(page).fill(codeOf(key, 1));
          await page.screenshot({ path: test.info().outputPath('code.png') });
          await press(page, t.signIn.submit);
          await expect(page.getByText('Hello from diary')).toBeVisible();
          await page.goto(`https://hearth.${DOMAIN}/`);
          await expect(page.getByText(t.exposure.atHomeOnly)).toBeVisible();
          await press(page, t.account.end);
          await expect(page.getByLabel(t.signIn.password, { exact: true })).toBeVisible();
          await page.goto(`https://diary.${DOMAIN}/`);
          await expect(page).toHaveURL(new RegExp(`^https://hearth.${DOMAIN}/open`));
        });
        await press(ben, t.account.secondFactor.remove);
        await ben.getByLabel(t.account.currentPassword, { exact: true }).fill(passwordOf('ben'));
        await ben.keyboard.press('Enter');
      });

      await timed('the dashboard answers once it is asked for', async () => {
        await server.run('hearth expose --dashboard --yes');
        await approveOnHome(anna, 'control the entire server');
        await expectAnswers({ 'https://hearth.DOMAIN/hearth/v1/overview': 401, 'http://hearth.DOMAIN': 403 });
        await server.run('hearth expose --dashboard --off; hearth expose diary -n ben --off');
        await expectAnswers({ 'https://hearth.DOMAIN/hearth/v1/whoami': 403, 'https://diary.DOMAIN': 403 });
      });

      await timed('the visitors of a named proxy are not at home', async () => {
        await eventually(() => laptop.run(`! getent hosts diary.${DOMAIN} | grep ${PUBLIC[0]}`));
        const lan = [await laptop.run(`getent hosts diary.${DOMAIN} | cut -d ' ' -f 1`)];
        await expectAnswers({ 'https://diary.DOMAIN': 401 }, lan);
        await server.run(`hearth set homenetwork/home proxies=${address}`);
        await expectAnswers({ 'https://diary.DOMAIN': 403, 'https://notes.DOMAIN': 200 }, lan);
        await server.run("hearth set homenetwork/home 'proxies=[]'");
        const download = `curl --silent --no-buffer --cacert /root/root.crt --connect-to ::${PUBLIC[0]}:`;
        const stream = await openStream(laptop, `${download} https://notes.${DOMAIN}${STREAM_PATH}`);
        await server.run('hearth expose notes --off');
        await stream.expectEnded();
        await expectAnswers({ 'https://notes.DOMAIN': 403 });
        await eventually(() => laptop.run(`getent hosts notes.${DOMAIN} | grep ${lan}`));
        await expectWorking(home);
      });
    }),
  ),
);
