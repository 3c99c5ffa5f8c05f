/** The installed package with a domain. Knot and Pebble run in the laptop's network, which has no way out. */
import { createHash, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '../../ui-api/dashboard/e2e/browser';
import { Program } from '../../ui-api/dashboard/e2e/host';
import { DASHBOARD, eventually, signIn, startBrowser } from '../../ui-api/dashboard/e2e/household';
import { HAS_REAL_MACHINE } from '../../ui-api/dashboard/e2e/real-machine';
import { apply, applyApp, expectStatus, expectWorking, installHome, timed, withBoxes } from './home';

const SERVERS = join(import.meta.dirname, '../machine/domain-servers');
const DOMAIN = 'home.family.test';
/** Short, so that the test sees a renewal. */
const VALID_SECONDS = 60;

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 15 * 60_000 });

test('apps answer at a domain with a trusted certificate', { tag: ['@real', '@box', '@long'] }, ({ launchOptions }) =>
  withBoxes(launchOptions, [], async (boxes) => {
    const { server, laptop, directory } = boxes;
    const address = await laptop.run("hostname -I | cut -d ' ' -f 1");
    const command = `exec ${laptop.visit} '${SERVERS}' '${directory}' ${address} 53 14000 15000 ${VALID_SECONDS}`;
    const servers = new Program('sh', ['-c', command]);
    try {
      const token = await servers.waitFor(/\S{43}=/);
      const read = (name: string) => readFileSync(join(directory, name), 'utf8');
      // Knot is also the home's resolver.
      for (const box of [server, laptop]) await box.run(`echo nameserver ${address} >/etc/resolv.conf`);
      await laptop.copy(join(directory, 'root.crt'), '/root/root.crt');
      const home = await installHome(boxes);
      await applyApp(server, 'notes');

      await timed('a wrong key is named, and the right one brings the certificate', async () => {
        const dns = { provider: 'rfc2136', server: address, credentials: 'dns-token', resolvers: [address] };
        const acme = { server: `https://${address}:14000/dir`, root: read('server.crt') };
        await apply(server, 'Domain', 'home', { name: DOMAIN, dns, acme });
        const set = `hearth domain set ${DOMAIN} --provider rfc2136 --name-server ${address} --key-name hearth`;
        await expect(server.run(`echo d3Jvbmc= | ${set}`)).rejects.toThrow('does not accept the key');
        await expectWorking(home);
        expect(await server.run(`echo '${token}' | ${set}`)).toContain('Reachability: passed');
        await home.anna.goto(`${DASHBOARD}/names`);
        await expect(home.anna.getByRole('link', { name: `notes.${DOMAIN}` })).toBeVisible();
      });

      await timed('Ben signs in to his app with a browser that trusts only the authority', async () => {
        const key = new X509Certificate(read('intermediate.crt')).publicKey.export({ type: 'spki', format: 'der' });
        const trust = `--ignore-certificate-errors-spki-list=${createHash('sha256').update(key).digest('base64')}`;
        const args = [...(launchOptions.args ?? []), trust];
        const browser = await startBrowser(laptop.visit, directory, { ...launchOptions, args });
        try {
          const context = await browser.newContext({ ignoreHTTPSErrors: false });
          await expect((await context.newPage()).goto('https://hearth.local')).rejects.toThrow('ERR_CERT');
          const page = await context.newPage();
          await page.goto(`http://diary.${DOMAIN}/`);
          await expect(page).toHaveURL(new RegExp(`^https://hearth.${DOMAIN}/`));
          await signIn(page, 'Ben');
          await expect(page.getByText('Hello from diary')).toBeVisible();
          await expect(page).toHaveURL(`https://diary.${DOMAIN}/`);
        } finally {
          await browser.close();
        }
      });

      const get = `curl --fail --silent --show-error --max-time 5 --cacert /root/root.crt https://notes.${DOMAIN}`;
      await timed('no request fails twice while the certificate is renewed', async () => {
        await laptop.run(`end=$(($(date +%s) + ${VALID_SECONDS + 5}))
          while [ $(date +%s) -lt $end ]; do ${get} >/dev/null || ${get} >/dev/null; sleep 0.02; done`);
      });

      await timed('the domain works after a reboot, and ends with its removal', async () => {
        await server.reboot();
        await server.run(`echo nameserver ${address} >/etc/resolv.conf`);
        await eventually(() => laptop.run(get));
        await server.run('hearth delete domain/home --yes');
        await eventually(() => laptop.run(`! ${get}`));
        await expectStatus(server, 'app/notes', 'Ready');
        await expectWorking(home);
      });
    } finally {
      servers.process.stdin.end();
    }
  }),
);
