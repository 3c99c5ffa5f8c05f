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
  await page.getByRole('dialog').getByRole('combobox').selectOption('rfc2136');
  await page.locator('[name=server]').fill('ns.example.org');
  await page.locator('[name=keyName]').fill('hearth');
  await token.fill('right');
  await press('Save');
  await expect(section).toContainText('At home: Works', { timeout: 30_000 });
  await expectAccessible(page);
  await press('Remove');
  await press('Remove');
  await expect(section.getByRole('button', { name: 'Use a domain' })).toBeVisible();
});
