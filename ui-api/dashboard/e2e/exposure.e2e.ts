/** Putting an app and the dashboard on the internet, with the simulated router and provider. */
import { expectAccessible } from './accessibility';
import { expect, test } from './browser';
import { unfold } from './navigation';
import { HOUSEHOLD } from './server';

test('an app goes on the internet once there is a domain, and comes back', async ({ ownHome }) => {
  const { page, server } = await ownHome(HOUSEHOLD);
  const press = (name: string) => page.getByRole('button', { name, exact: true }).last().click();
  await page.goto('/apps/household/mealie');
  await press('Put on the internet');
  await expect(page.getByRole('dialog').getByRole('alert')).toContainText('needs your own domain');
  await expect(server.cli('expose', 'mealie', '--yes')).rejects.toThrow('needs a domain');

  await page.goto('/names');
  await press('Use a domain');
  await page.getByLabel('Domain', { exact: true }).fill('home.example.org');
  await page.getByRole('dialog').getByRole('combobox').selectOption('rfc2136');
  await page.locator('[name=server]').fill('ns.example.org');
  await page.locator('[name=keyName]').fill('hearth');
  await page.getByLabel('Token', { exact: true }).fill('right');
  await press('Save');
  await expect(page.getByText('At home: Works')).toBeVisible({ timeout: 30_000 });
  await press('Put on the internet');
  await expect(page.getByRole('dialog')).toContainText('controls the whole server');
  await press('Yes, put it on the internet');
  await expect(page.getByRole('region', { name: 'On the internet' })).toContainText('https://hearth.home.example.org');
  await unfold(page, 'Who can reach your home');
  const statement = page.getByRole('region', { name: 'Safety from strangers' });
  await expect(statement).toContainText('with exceptions.Put on the internet: the dashboard.');
  await expectAccessible(page);
  await server.cli('expose', '--dashboard', '--off');
  await expect(statement).toContainText('Hearth keeps strangers on the internet out.');

  await page.goto('/apps/household/mealie');
  await press('Put on the internet');
  await expect(page.getByRole('dialog')).toContainText('Everybody in the world');
  await expectAccessible(page);
  await press('Yes, put it on the internet');
  await expect(page.getByText('In your router, forward TCP port')).toBeVisible();
  await expect(page.getByText('At home only')).toBeHidden();
  await expect(async () => expect(await server.cli('expose')).toMatch(/^mealie.home.example.org: ready/)).toPass();
  await page.goto('/settings');
  await expect(statement).toContainText('Put on the internet: Mealie.');
  await page.goBack();
  await press('Take off the internet');
  await expect(page.getByText('At home only')).toBeVisible();
});
