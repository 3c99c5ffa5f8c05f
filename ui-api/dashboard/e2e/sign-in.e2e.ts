/** The ways in, and what people change about their own account. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { expectAccessible } from './accessibility';
import { addSecondFactor, codeField, codeOf } from './authenticator';
import { expect, heading, newDevice, PASSWORD, test } from './browser';

const LONG = { tag: '@long' };

const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();

async function submit(page: Page, fields: Record<string, string>): Promise<void> {
  const form = page.locator('form');
  for (const [label, value] of Object.entries(fields)) await form.getByLabel(label, { exact: true }).fill(value);
  await page.keyboard.press('Enter');
}

async function saveRecoveryCode(page: Page): Promise<string> {
  const code = await page.getByText(/^(\w{4}-){3}\w{4}$/).textContent();
  await press(page, 'I have saved it');
  return code ?? '';
}

async function signOut(page: Page): Promise<void> {
  const loaded = page.waitForEvent('load');
  await page.getByRole('listitem').filter({ hasText: 'This browser' }).getByRole('button').click();
  await loaded;
}

test('the first admin uses the setup code, and then signs in with the password', async ({ browser, ownHome }) => {
  const { server } = await ownHome();
  const page = await (await newDevice(browser, server.url)).newPage();
  await page.goto('/account');
  await submit(page, { 'Setup code': 'a guess', 'Your name': 'Ana María', Password: PASSWORD });
  await expect(page.getByLabel('Setup code')).toHaveAccessibleDescription(/not the code/);
  await submit(page, { 'Setup code': readFileSync(join(server.dataDir, 'setup-code'), 'utf8').trim() });
  await saveRecoveryCode(page);
  await expect(page.getByText('You sign in as ana-maria')).toBeVisible();
  await signOut(page);
  await expect(page.getByText('Ana María')).toBeVisible();
  await expectAccessible(page);
  await submit(page, { Password: PASSWORD });
  await expect(heading(page)).toHaveText('Hello, Ana María.');
  await page.context().close();
});

test('an invited person signs in with a passkey, until they remove it', async ({ ownHome, newPerson }) => {
  const { server } = await ownHome();
  const page = await newPerson(server, 'ben', 'Member', server.url.replace('127.0.0.1', 'localhost'));
  const devTools = await page.context().newCDPSession(page);
  await devTools.send('WebAuthn.enable');
  await devTools.send('WebAuthn.addVirtualAuthenticator', {
    options: {
      protocol: 'ctap2',
      transport: 'internal',
      hasResidentKey: true,
      hasUserVerification: true,
      isUserVerified: true,
    },
  });
  await page.goto('/account');
  await press(page, 'Add a passkey');
  await submit(page, { 'Current password': PASSWORD });
  const remove = page.getByRole('button', { name: /^Remove Chrome/ });
  await expect(remove).toBeVisible();
  await signOut(page);
  await press(page, 'Use a passkey');
  await remove.click();
  await expect(remove).toBeHidden();
  await signOut(page);
  await press(page, 'Use a passkey');
  await expect(page.getByRole('alert')).toContainText('does not work here');
});

test('a password asks for a code, until the second factor is removed', async ({ ownHome, newPerson }) => {
  const page = await newPerson((await ownHome()).server, 'ben');
  await page.goto('/account');
  const key = await addSecondFactor(page, PASSWORD);
  await signOut(page);
  await submit(page, { Password: PASSWORD });
  await codeField(page).fill(codeOf(key, -5));
  await page.keyboard.press('Enter');
  await expect(page.getByRole('alert')).toContainText('the code is wrong');
  await expectAccessible(page);
  await codeField(page).fill(codeOf(key, 1));
  await page.keyboard.press('Enter');
  await press(page, 'Remove the second factor');
  await submit(page, { 'Current password': PASSWORD });
  await press(page, 'Set up a second factor');
  await expect(page.getByRole('dialog').locator('code')).not.toHaveText(key);
  await expectAccessible(page);
});

test(
  "root's link leads to an account, whose recovery code replaces a forgotten password",
  LONG,
  async ({ ownHome }) => {
    const { page } = await ownHome();
    await press(page, 'Create your account');
    await submit(page, { 'Your name': 'Debian', Password: PASSWORD });
    await expect(page.getByLabel('You sign in as')).toHaveAccessibleDescription(/choose another/);
    await submit(page, { 'Your name': 'Ana' });
    const first = await saveRecoveryCode(page);
    await page.getByRole('link', { name: 'Ana' }).click();
    await press(page, 'Make a new code');
    await submit(page, { 'Current password': PASSWORD });
    const second = await saveRecoveryCode(page);
    await expectAccessible(page);
    await signOut(page);
    await submit(page, { Password: 'what was it again' });
    await expect(page.getByRole('alert')).toContainText('password is wrong');
    await press(page, 'Use a recovery code');
    await submit(page, { 'Recovery code': first, 'New password': 'easier to remember' });
    await expect(page.getByRole('alert')).toContainText('code is wrong');
    await expectAccessible(page);
    await submit(page, { 'Recovery code': second.toLowerCase() });
    expect(await saveRecoveryCode(page)).not.toBe(second);
    await expect(heading(page)).toHaveText('Hello, Ana.');
  },
);

test('a member changes their account, and open pages follow it', LONG, async ({ browser, ownHome, newPerson }) => {
  const { server } = await ownHome();
  const page = await newPerson(server, 'ben');
  const phone = await (await newDevice(browser, server.url)).newPage();
  for (const device of [page, phone]) await device.goto('/account');
  await submit(phone, { Name: 'Ben ', Password: PASSWORD });
  await expect(heading(phone)).toContainText('Hello');
  await press(page, 'Change Name');
  await submit(page, { 'Your name': 'Benjamin' });
  await expect(heading(page)).toHaveText('Hello, Benjamin.');
  await press(page, 'Change Password');
  await submit(page, { 'Current password': PASSWORD, 'New password': 'a better password' });
  await expect(heading(phone)).toHaveText('Welcome to Hearth');
  await expect(page.getByText('Your other devices are signed out')).toBeVisible();
  await server.cli('set', 'user/ben', 'spec.role=Admin');
  await expect(page.getByRole('button', { name: 'Make a new code' })).toBeVisible();
  await server.cli('set', 'user/ben', 'spec.enabled=false');
  await expect(heading(page)).toHaveText('Welcome to Hearth');
  await phone.context().close();
});
