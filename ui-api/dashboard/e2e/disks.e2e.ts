/** The page for disks, on the simulated machine: one drive with files, and two empty ones. */
import { expectAccessible } from './accessibility';
import { expect, heading, test } from './browser';

test('two drives become an encrypted mirror, and the photos move there', async ({ ownHome }) => {
  const { page } = await ownHome();
  const press = (name: string) => page.getByRole('button', { name, exact: true }).last().click();
  await page.goto('/disks');
  await expect(page.getByRole('button', { name: 'Erase and use' })).toHaveCount(3);
  await press('Erase and use');
  await page.getByLabel('Name of the disk').fill('Safe');
  await page.getByLabel('Mirror it with').selectOption({ index: 2 });
  await page.getByLabel('Encrypt it').check();
  await expect(page.getByRole('dialog')).toContainText('serial number FAKE-91AA');
  await expectAccessible(page);
  await press('Erase');

  await page.getByRole('link', { name: 'Save the recovery key' }).click();
  const key = (await page.locator('.printed-key code').textContent()) ?? '';
  await press('I have saved it');
  await page.getByRole('textbox').first().fill(key.slice(-9));
  await page.getByLabel('New passphrase').fill('four words are enough');
  await page.getByLabel('The same again').fill('four words are enough');
  await press('Confirm and use the disk');
  await expect(heading(page)).toHaveText('Your server has one more disk.');

  await page.getByRole('button', { name: 'Move Photos' }).click();
  await press('Move');
  await expect(page.getByRole('listitem').filter({ hasText: /^Photos/ })).toHaveText('PhotossafeNot backed upMove');
  await expectAccessible(page);
  await press('Eject');
  await expect(page.getByText('Ejected. You can unplug it.')).toBeVisible();
  await press('Mount again');
  await press('Unlock');
  await page.getByLabel('Passphrase or recovery key').fill('four words are enough');
  await press('Unlock');
  await expect(page.getByText(/Mirrored on two disks.*encrypted.*free of/)).toBeVisible();

  await page.goto('/store');
  await page.getByRole('button', { name: 'Install Navidrome' }).click();
  await page.getByLabel('Keep its data on').selectOption('safe');
  await page.getByRole('dialog').getByRole('button', { name: 'Install Navidrome' }).click();
  await press('Done');
  await page.goto('/disks');
  await expect(page.getByRole('listitem').filter({ hasText: 'Navidrome: all its data' })).toContainText('safe');
});

test('the drive with the backups says so', async ({ ownHome }) => {
  const { page, server } = await ownHome();
  const spec = { disk: { uuid: '9b2e61d4-30c7-4f58-a1e9-6d04c8b7f253' } };
  await server.apply(
    JSON.stringify({ apiVersion: 'hearth.dev/v1', kind: 'BackupTarget', metadata: { name: 'usb' }, spec }),
  );
  await page.goto('/disks');
  await expect(page.getByRole('listitem').filter({ hasText: 'Chosen for your backups.' })).toContainText('FAKE-7F2K');
});
