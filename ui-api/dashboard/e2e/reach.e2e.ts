/** Who can reach the home: the question after an upgrade, and the setting. */
import { expect, test } from './browser';

test('an admin decides about the reach and names a network', async ({ ownHome }) => {
  const { page, server } = await ownHome({});
  await server.cli('set', 'homenetwork/home', 'reach=Undecided');
  await page.goto('/');
  await expect(page.getByText('Your home answers everybody who reaches it').first()).toBeVisible();
  await page.getByRole('button', { name: /Only at home/ }).click();
  await expect(page.getByRole('button', { name: /Only at home/ })).toHaveCount(0);

  await page.goto('/names');
  const form = page.getByRole('form', { name: 'Who can reach your home' });
  await expect(form.getByRole('combobox')).toHaveValue('Home');
  await form.getByLabel('More networks').fill('office');
  await form.getByRole('button', { name: 'Save' }).click();
  await expect(form.getByText('is not an address or a network')).toBeVisible();
  await form.getByLabel('More networks').fill('203.0.113.0/24, 2001:db8::/48');
  await form.getByRole('button', { name: 'Save' }).click();
  await expect(form.getByText('Saved.')).toBeVisible();
  await page.reload();
  await expect(form.getByLabel('More networks')).toHaveValue('203.0.113.0/24, 2001:db8::/48');
});
