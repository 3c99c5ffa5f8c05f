/** The home's own domain, with the simulated provider and authority. */
import { expectAccessible } from './accessibility';
import { expect, test } from './browser';

test('a domain works once its name and its token are corrected', async ({ ownHome }) => {
  const { page } = await ownHome();
  const press = (name: string) => page.getByRole('button', { name, exact: true }).last().click();
  const section = page.getByRole('region', { name: 'Your own domain' });
  const [name, token] = [page.getByLabel('Domain', { exact: true }), page.getByLabel('Token', { exact: true })];
  await page.goto('/names');
  await press('Use a domain');
  await name.fill('attic.local');
  await token.fill('wrong');
  await press('Save');
  await expect(name).toHaveAccessibleDescription(/private name/);
  await expectAccessible(page);
  await name.fill('Family.dedyn.io');
  await press('Save');
  await expect(section).toContainText('The token is not accepted by deSEC');

  await press('Enter the token again');
  await token.fill('right');
  await press('Save');
  await expect(section).toContainText('At home: Works', { timeout: 30_000 });
  await expect(page.getByRole('rowheader', { name: /\.family\.dedyn\.io$/ }).first()).toBeVisible();
  await expectAccessible(page);
  await press('Remove');
  await press('Remove');
  await expect(page.getByRole('rowheader', { name: /dedyn/ })).toHaveCount(0);
});
