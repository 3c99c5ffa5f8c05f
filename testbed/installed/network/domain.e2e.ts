/** The installed package with a domain. */
import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { DASHBOARD, eventually, signIn } from '../../../ui-api/dashboard/e2e/household';
import { HAS_REAL_MACHINE } from '../../../ui-api/dashboard/e2e/real-machine';
import { DOMAIN, withDomainServers } from '../support/domain-servers';
import { addNameServer, applyApp, expectStatus, expectWorking, installHome, timed, withBoxes } from '../support/home';

/** Short, so that the test sees a renewal. */
const VALID_SECONDS = 60;

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 15 * 60_000 });

test('apps answer at a domain with a trusted certificate', { tag: ['@real', '@box', '@long'] }, ({ launchOptions }) =>
  withBoxes(launchOptions, [], (boxes) =>
    withDomainServers(boxes, VALID_SECONDS, async ({ address, token, declare, browse }) => {
      const { server, laptop } = boxes;
      const home = await installHome(boxes);
      await applyApp(server, 'notes');

      await timed('a wrong key is named, and the right one brings the certificate', async () => {
        const set = await declare();
        await expect(server.run(`echo d3Jvbmc= | ${set}`)).rejects.toThrow('does not accept the key');
        await expectWorking(home);
        expect(await server.run(`echo '${token}' | ${set}`)).toContain('Reachability: passed');
        await home.anna.goto(`${DASHBOARD}/names`);
        await expect(home.anna.getByRole('link', { name: `notes.${DOMAIN}` })).toBeVisible();
      });

      await timed('Ben signs in to his app with a browser that trusts only the authority', async () => {
        await browse(launchOptions, async (browser) => {
          const context = await browser.newContext({ ignoreHTTPSErrors: false });
          await expect((await context.newPage()).goto('https://hearth.local')).rejects.toThrow('ERR_CERT');
          const page = await context.newPage();
          await page.goto(`http://diary.${DOMAIN}/`);
          await expect(page).toHaveURL(new RegExp(`^https://hearth.${DOMAIN}/`));
          await signIn(page, 'Ben');
          await expect(page.getByText('Hello from diary')).toBeVisible();
          await expect(page).toHaveURL(`https://diary.${DOMAIN}/`);
        });
      });

      const get = `curl --fail --silent --show-error --max-time 5 --cacert /root/root.crt https://notes.${DOMAIN}`;
      await timed('no request fails twice while the certificate is renewed', async () => {
        await laptop.run(`end=$(($(date +%s) + ${VALID_SECONDS + 5}))
          while [ $(date +%s) -lt $end ]; do ${get} >/dev/null || ${get} >/dev/null; sleep 0.02; done`);
      });

      await timed('the domain works after a reboot, and ends with its removal', async () => {
        await server.reboot();
        await addNameServer(server, address);
        await eventually(() => laptop.run(get));
        await server.run('hearth delete domain/home --yes');
        await eventually(() => laptop.run(`! ${get}`));
        await expectStatus(server, 'app/notes', 'Ready');
        await expectWorking(home);
      });
    }),
  ),
);
