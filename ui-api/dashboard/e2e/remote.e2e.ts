/** Remote access, with the simulated tunnel, router and Tailscale. */
import { readFileSync } from 'node:fs';
import { expectAccessible } from './accessibility';
import { expect, heading, PASSWORD, test } from './browser';
import { goTo } from './navigation';

test('a phone gets a code whose key the server never sees', async ({ ownHome }) => {
  const { page } = await ownHome();
  const press = (name: string) => page.getByRole('button', { name, exact: true }).last().click();
  const sent: string[] = [];
  page.on('request', (request) => sent.push(request.postData() ?? ''));
  await goTo(page, 'Away from home');
  await press('Turn WireGuard on');
  const endpoint = page.getByLabel('Name of your home on the internet');
  await endpoint.fill('192.168.1.5');
  await press('Save');
  await expect(endpoint).toHaveAccessibleDescription(/private address/);
  await endpoint.fill('');
  await press('Save');
  await expect(page.getByRole('region', { name: 'WireGuard' })).toContainText('forward UDP port 51820');

  const [code, devices] = [
    page.getByRole('img', { name: 'Code for the WireGuard app' }),
    page.locator('.remote-devices li'),
  ];
  await press('Add my phone');
  await press('Show the code');
  await expect(code).toBeVisible();
  await expectAccessible(page);
  await page.keyboard.press('Escape');
  await expect(devices).toHaveCount(0);

  await press('Add my phone');
  await page.getByLabel('Name of the device').fill('<b>Laptop</b>');
  await press('Show the code');
  const [download] = await Promise.all([page.waitForEvent('download'), press('Download as a file')]);
  const file = readFileSync(await download.path(), 'utf8');
  expect(file).toContain('Endpoint = 203.0.113.7:51820');
  expect(sent.join()).not.toContain(file.match(/PrivateKey = (\S{44})/)?.[1] ?? '');
  await page.keyboard.press('Escape');
  await expect(devices).toContainText(['<b>Laptop</b>']);

  await press('Use Tailscale');
  await page.getByLabel('Headscale server').fill('https://headscale.example.org');
  await press('Continue');
  await expect(page.getByRole('link', { name: 'Sign in' })).toHaveAttribute('href', /^https:..headscale.example.org/);
  await expectAccessible(page);
  for (const name of ['Remove', 'Sign out', 'Turn off']) {
    await page.getByRole('main').getByRole('button', { name }).click();
    await page.getByRole('dialog').getByRole('button', { name }).click();
    await expect(page.getByRole('button', { name, exact: true }).and(page.locator('main *'))).toHaveCount(0);
  }
  await expect(page.getByRole('button', { name: 'Turn WireGuard on' })).toBeVisible();
});

test('a device needs the password, and is shown when that is reset', { tag: '@long' }, async ({
  ownHome,
  newPerson,
}) => {
  const { page: admin, server } = await ownHome();
  await server.cli('remote', 'on');
  const ben = await newPerson(server, 'ben');
  const press = (name: string) => ben.getByRole('button', { name, exact: true }).click();
  await ben.goto('/remote');
  await press('Add my phone');
  const password = ben.getByLabel('Current password');
  await password.fill('a guess');
  await press('Show the code');
  await expect(password).toHaveAccessibleDescription(/not your password/);
  await password.fill(PASSWORD);
  await press('Show the code');
  await expect(ben.getByRole('img', { name: 'Code for the WireGuard app' })).toBeVisible();
  await server.cli('token', 'create', 'script', '--user', 'ben', '--role', 'member', '-n', 'ben');

  const lasting = [/Device away from home: Phone/, /Token: script/];
  await admin.goto('/people/ben');
  await expect(admin.locator('.ways-in li')).toContainText([/Password/, /Signed in/, /Shared folders/, ...lasting]);
  await admin.getByRole('button', { name: 'Create a new link' }).click();
  const sheet = admin.getByRole('dialog');
  await expect(sheet.getByRole('listitem')).toContainText(lasting);
  await expectAccessible(admin);

  await ben.goto(`/${new URL((await sheet.locator('code').textContent()) ?? '').hash}`);
  await ben.getByLabel('Password').fill('another long password');
  await press('Join');
  await expect(heading(ben)).toHaveText('These still get in');
  await expect(ben.getByRole('listitem')).toContainText(lasting);
  await expectAccessible(ben);
  await press('End them all');
  await press('End now');
  await expect(ben.getByRole('main')).toContainText('None');
  await press('Continue');
  await expect(ben.getByRole('navigation', { name: 'Main' })).toBeVisible();
  expect(await server.cli('person', 'access', 'ben')).not.toMatch(/Device|Token/);
});
