/** The ways in, and what users change about their own account. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { expectAccessible } from './accessibility';
import { addSecondFactor, codeField, codeOf } from './authenticator';
import { expect, heading, newDevice, PASSWORD, test } from './browser';
import { serverText, t } from './texts';

const LONG = { tag: '@long' };

const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();

async function submit(page: Page, fields: Record<string, string>): Promise<void> {
  const form = page.locator('form');
  for (const [label, value] of Object.entries(fields)) await form.getByLabel(label, { exact: true }).fill(value);
  await page.keyboard.press('Enter');
}

async function saveRecoveryCode(page: Page): Promise<string> {
  const code = await page.getByText(/^(\w{4}-){3}\w{4}$/).textContent();
  await press(page, t.signIn.recovery.saved);
  return code ?? '';
}

async function signOut(page: Page): Promise<void> {
  const loaded = page.waitForEvent('load');
  await page.getByRole('listitem').filter({ hasText: t.account.thisOne }).getByRole('button').click();
  await loaded;
}

test('the first admin uses the setup code, and then signs in with the password', { tag: '@sample' }, async ({
  browser,
  ownHome,
}) => {
  const { server } = await ownHome();
  const page = await (await newDevice(browser, server.url, 'en-US', 'America/New_York')).newPage();
  await page.goto('/account');
  await expect(page.getByLabel(t.signIn.setup.zone('America/New York'))).toBeChecked();
  await submit(page, {
    [t.signIn.setup.code]: 'a guess',
    [t.signIn.setup.displayName]: 'Ana María',
    [t.signIn.password]: PASSWORD,
  });
  await expect(page.getByLabel(t.signIn.setup.code)).toHaveAccessibleDescription(
    new RegExp(serverText('WrongSetupCode').replace(/;.*/, ''), 'i'),
  );
  await submit(page, { [t.signIn.setup.code]: readFileSync(join(server.dataDir, 'setup-code'), 'utf8').trim() });
  await saveRecoveryCode(page);
  await expect(page.getByText(t.account.signInAs('ana-maria'))).toBeVisible();
  await expect(page.getByText(t.signIn.setup.zoneSet('America/New York'))).toBeVisible();
  expect(await server.cli('get', 'machine/main', '-o', 'yaml')).toContain('timeZone: America/New_York');
  await signOut(page);
  await expect(page.getByText('Ana María')).toBeVisible();
  await expectAccessible(page);
  await submit(page, { [t.signIn.password]: PASSWORD });
  await expect(heading(page)).toHaveText(t.account.sentence('Ana María'));
  await page.context().close();
});

test('an invited person signs in with a passkey, until they remove it', async ({ ownHome, newUser }) => {
  const { server } = await ownHome();
  const page = await newUser(server, 'ben', 'Member', server.url.replace('127.0.0.1', 'localhost'));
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
  await press(page, t.account.addPasskey);
  await submit(page, { [t.account.currentPassword]: PASSWORD });
  const remove = page.getByRole('button', { name: /^Remove Chrome/ });
  await expect(remove).toBeVisible();
  await signOut(page);
  await press(page, t.signIn.passkey);
  await remove.click();
  await expect(remove).toBeHidden();
  await signOut(page);
  await press(page, t.signIn.passkey);
  await expect(page.getByRole('alert')).toContainText(t.signIn.unknownPasskey);
});

test('a password asks for a code, until the second factor is removed', async ({ ownHome, newUser }) => {
  const page = await newUser((await ownHome()).server, 'ben');
  await page.goto('/account');
  const key = await addSecondFactor(page, PASSWORD);
  await signOut(page);
  await submit(page, { [t.signIn.password]: PASSWORD });
  await codeField(page).fill(codeOf(key, -5));
  await page.keyboard.press('Enter');
  await expect(page.getByRole('alert')).toContainText(t.signIn.wrongCode);
  await expectAccessible(page);
  await codeField(page).fill(codeOf(key, 1));
  await page.keyboard.press('Enter');
  await press(page, t.account.secondFactor.remove);
  await submit(page, { [t.account.currentPassword]: PASSWORD });
  await press(page, t.account.secondFactor.add);
  await expect(page.getByRole('dialog').locator('code')).not.toHaveText(key);
  await expectAccessible(page);
});

test('a password link keeps 2FA, unless the admin resets it too', LONG, async ({ ownHome, newUser }) => {
  const { server, page: admin } = await ownHome();
  const ben = await newUser(server, 'ben');
  await ben.goto('/account');
  const key = await addSecondFactor(ben, PASSWORD);
  const openLink = async (effect: string) => {
    await press(admin, t.users.newLink);
    const sheet = admin.getByRole('dialog');
    await expect(sheet).toContainText(effect);
    await ben.goto(`/${new URL((await sheet.locator('code').first().textContent()) ?? '').hash}`);
    await press(admin, t.users.invite.done);
    await ben.getByLabel(t.signIn.password).fill(PASSWORD);
  };
  const expectAccount = async (button: string) => {
    await expect(ben.getByRole('navigation', { name: t.shell.navigation })).toBeVisible();
    await ben.goto('/account');
    await expect(ben.getByRole('button', { name: button })).toBeVisible();
  };

  await admin.goto('/people/ben');
  await openLink(t.users.keepsSecondFactor);
  await codeField(ben).fill(codeOf(key, -5));
  await press(ben, t.signIn.invite.submit);
  await expect(codeField(ben)).toHaveAttribute('aria-invalid', 'true');
  await codeField(ben).fill(codeOf(key, 1));
  await press(ben, t.signIn.invite.submit);
  await expectAccount(t.account.secondFactor.remove);

  await admin.getByLabel(t.users.resetSecondFactor).check();
  await expectAccessible(admin);
  await openLink(t.users.losesSecondFactor);
  await press(ben, t.signIn.invite.submit);
  await expectAccount(t.account.secondFactor.add);
});

test(
  "root's link leads to an account, whose recovery code replaces a forgotten password",
  LONG,
  async ({ ownHome }) => {
    const { page } = await ownHome();
    await press(page, t.account.create);
    await submit(page, { [t.signIn.setup.displayName]: 'Debian', [t.signIn.password]: PASSWORD });
    await expect(page.getByLabel(t.signIn.setup.name)).toHaveAccessibleDescription(/choose another/);
    await submit(page, { [t.signIn.setup.displayName]: 'Ana' });
    const first = await saveRecoveryCode(page);
    await page.getByRole('link', { name: 'Ana' }).click();
    await press(page, t.account.newCode);
    await submit(page, { [t.account.currentPassword]: PASSWORD });
    const second = await saveRecoveryCode(page);
    await expectAccessible(page);
    await signOut(page);
    await submit(page, { [t.signIn.password]: 'what was it again' });
    await expect(page.getByRole('alert')).toContainText(t.signIn.wrong);
    await press(page, t.signIn.useRecovery);
    await submit(page, { [t.signIn.recovery.code]: first, [t.signIn.newPassword]: 'easier to remember' });
    await expect(page.getByRole('alert')).toContainText(t.signIn.recovery.wrong);
    await expectAccessible(page);
    await submit(page, { [t.signIn.recovery.code]: second.toLowerCase() });
    expect(await saveRecoveryCode(page)).not.toBe(second);
    await expect(heading(page)).toHaveText(t.account.sentence('Ana'));
  },
);

test('a member changes their account, and open pages follow it', LONG, async ({ browser, ownHome, newUser }) => {
  const { server } = await ownHome();
  const page = await newUser(server, 'ben');
  const phone = await (await newDevice(browser, server.url)).newPage();
  for (const device of [page, phone]) await device.goto('/account');
  await submit(phone, { [t.signIn.name]: 'Ben ', [t.signIn.password]: PASSWORD });
  await expect(heading(phone)).toContainText('Hello');
  await press(page, `${t.shell.change} ${t.account.name}`);
  await submit(page, { [t.signIn.setup.displayName]: 'Benjamin' });
  await expect(heading(page)).toHaveText(t.account.sentence('Benjamin'));
  await press(page, `${t.shell.change} ${t.signIn.password}`);
  await submit(page, { [t.account.currentPassword]: PASSWORD, [t.signIn.newPassword]: 'a better password' });
  await expect(heading(phone)).toHaveText(t.signIn.title);
  await expect(page.getByText(t.account.passwordChanged)).toBeVisible();
  await server.cli('set', 'user/ben', 'spec.role=Admin');
  await expect(page.getByRole('button', { name: t.account.newCode })).toBeVisible();
  await server.cli('set', 'user/ben', 'spec.enabled=false');
  await expect(heading(page)).toHaveText(t.signIn.title);
  await phone.context().close();
});
