/** Adding another NAS, on the simulated machine: it finds Attic NAS, which refuses guests and the password "wrong". */
import { expectAccessible } from './accessibility';
import { expect, test } from './browser';

test('a NAS is found, its share becomes a disk, and its films a folder', { tag: '@long' }, async ({ ownHome }) => {
  const { page } = await ownHome();
  const sheet = page.getByRole('dialog');
  const press = (name: string) => page.getByRole('button', { name, exact: true }).last().click();
  const password = sheet.getByLabel('Password on the NAS');
  await page.goto('/disks');
  await press('Add another NAS');
  await sheet.getByRole('button', { name: /Attic NAS/ }).click();
  await expect(sheet.getByLabel('Name or address of the NAS')).toHaveValue('attic.local');
  await press('Continue');
  await expect(sheet).toContainText('The NAS admits no guests');
  await sheet.getByLabel('User name on the NAS').fill('anna');
  await password.fill('wrong');
  await press('Continue');
  await expect(sheet).toContainText('The NAS refuses this user name and password');
  await expectAccessible(page);
  await password.fill(' a, "long" one ');
  await press('Continue');
  await sheet.getByLabel('Share on attic.local').selectOption('Films');
  await sheet.getByLabel('Name of the disk').fill('Attic');
  await press('Add the NAS');

  await expect(sheet).toContainText('The disk attic is connected');
  await sheet.getByRole('textbox').fill('Old films');
  await sheet.getByLabel('Contents').selectOption({ index: 1 });
  await expectAccessible(page);
  await sheet.locator('button[type=submit]').click();
  await expect(sheet).toContainText('The folder Old films is added');
  await press('Done');

  const row = page.getByRole('listitem').filter({ hasText: 'smb://attic.local/Films' });
  for (const [typed, expected] of [
    ['wrong', /refuses the name or the password/],
    ['right', /free of/],
  ] as const) {
    await press('Change the password');
    await password.fill(typed);
    await press('Save the password');
    await expect(row).toContainText(expected);
  }
});
