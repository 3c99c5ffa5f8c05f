/** The guide "Use it on my phone", with the simulated line and tunnel. */
import { readFileSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { expectAccessible, expectToFit } from './accessibility';
import { expect, heading, PASSWORD, PHONE, test } from './browser';

const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).last().click();
const codes = (page: Page) => page.locator('svg.qr');

async function downloadFile(page: Page): Promise<string> {
  await page.getByLabel('Current password').fill(PASSWORD);
  await press(page, 'Show the code');
  const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Download as a file')]);
  await expect(codes(page)).toHaveCount(1);
  return readFileSync(await download.path(), 'utf8');
}

test('a member follows the guide on the phone itself', { tag: '@long' }, async ({ ownHome, newPerson }) => {
  const { page: admin, server } = await ownHome();
  const ben = await newPerson(server, 'ben');
  await ben.setViewportSize(PHONE);
  await ben.goto('/account');
  await ben.getByRole('link', { name: 'Use it on my phone' }).click();
  await expect(heading(ben)).toContainText('An admin has to open a way');

  await admin.goto('/phone');
  await expect(heading(admin)).toContainText('open a way into your home');
  await expect(admin.getByRole('button', { name: 'Use a domain' })).toBeVisible();
  await expectAccessible(admin);
  await press(admin, 'Turn WireGuard on');
  await press(admin, 'Save');
  await expect(heading(admin)).toContainText('Install the WireGuard app');
  await expect(admin.getByRole('main')).toContainText('forward UDP port 51820');

  await ben.reload();
  await expect(heading(ben)).toContainText('Install the WireGuard app');
  await expectToFit(ben);
  await press(ben, 'Add my phone');
  await expect(ben.getByRole('dialog')).toContainText('opens no website at all');
  expect(await downloadFile(ben)).toContain('DNS = 10.213.57.1');

  await ben.reload();
  await expect(heading(ben)).toContainText('Turn the tunnel on');
  await press(ben, 'Make a new code');
  await ben.getByLabel('Look up all names through the server').uncheck();
  await expect(ben.getByRole('dialog')).toContainText('keeps its other internet');
  expect(await downloadFile(ben)).not.toContain('DNS');

  const readDevices = async () => JSON.parse(await server.cli('get', 'remotedevices', '-n', 'ben', '-o', 'json')).items;
  await expect.poll(readDevices).toHaveLength(1);
  const [device] = await readDevices();
  await server.editMachine(({ remote }) => {
    const handshake = new Date().toISOString().replace(/\.\d+/, '');
    remote.tunnel.peers[device.spec.publicKey] = {
      address: device.status.connection.address,
      last_handshake: handshake,
    };
  });
  await ben.reload();
  await expect(heading(ben)).toHaveText('Open Hearth from outside.');
  await expect(ben.getByRole('link', { name: 'http://10.213.57.1' })).toHaveAttribute('href', /\/phone$/);
  await expect(codes(ben)).toHaveCount(1);
  await expectToFit(ben);
  await expectAccessible(ben);

  // No browser gets into the simulated tunnel. The server's own tests cover when it writes this annotation.
  const annotations = { 'hearth.dev/opened-from-outside-at': new Date().toISOString() };
  const metadata = { name: device.metadata.name, namespace: 'ben', annotations };
  await server.apply(
    JSON.stringify({ apiVersion: 'hearth.dev/v1', kind: 'RemoteDevice', metadata, spec: device.spec }),
  );
  await expect(heading(ben)).toContainText('Hearth works on your phone');
  await expectToFit(ben);
});

test('the guide offers what the line needs', { tag: '@long' }, async ({ ownHome }) => {
  const { page } = await ownHome({ machine: { remote: { line: 'DsLite' } } });
  const actions = page.locator('.phone-step > .acts').getByRole('button');
  await page.goto('/phone');
  await expect(actions).toHaveText(['Use IPv6', 'Set up a relay']);
  await press(page, 'Use IPv6');
  await press(page, 'Save');
  await expect(actions).toHaveText(['Turn WireGuard on']);
  await page.reload();
  await expect(actions).toHaveText(['Turn WireGuard on']);
});
