/** The page for disks, on the simulated machine: one drive with files, and two empty ones. */
import { expectAccessible } from './accessibility';
import { expect, heading, test } from './browser';
import { startingWith, t } from './texts';

test('two drives become an encrypted mirror, and the photos move there', async ({ ownHome }) => {
  const { page } = await ownHome();
  const press = (name: string) => page.getByRole('button', { name, exact: true }).last().click();
  await page.goto('/disks');
  await expect(page.getByRole('button', { name: t.storage.drives.erase })).toHaveCount(3);
  await press(t.storage.drives.erase);
  await page.getByLabel(t.storage.name).fill('Safe');
  await page.getByLabel(t.storage.erase.mirror).selectOption({ index: 2 });
  await page.getByLabel(t.storage.erase.encrypt).check();
  await expect(page.getByRole('dialog')).toContainText(t.storage.drives.serial('FAKE-91AA'));
  await expectAccessible(page);
  await press(t.storage.erase.button);

  await page.getByRole('link', { name: t.storage.disk.saveKey }).click();
  const key = (await page.locator('.printed-key code').textContent()) ?? '';
  await press(t.storage.key.saved);
  await page.getByRole('textbox').first().fill(key.slice(-9));
  await page.getByLabel(t.storage.key.passphrase).fill('four words are enough');
  await page.getByLabel(t.storage.key.again).fill('four words are enough');
  await press(t.storage.key.button);
  await expect(heading(page)).toHaveText(t.storage.some(1));

  await page.getByRole('button', { name: t.storage.places.moveTitle(t.shares.names.photos) }).click();
  await press(t.storage.places.move);
  await expect(page.getByRole('listitem').filter({ hasText: startingWith(t.shares.names.photos) })).toHaveText(
    'PhotossafeNot backed upMove',
  );
  await expectAccessible(page);
  await press(t.storage.disk.eject);
  await expect(page.getByRole('dialog')).toContainText(t.storage.disk.stops(t.shares.names.photos));
  await page.getByRole('dialog').getByRole('button', { name: t.storage.disk.eject }).click();
  await expect(page.getByText(t.storage.disk.ejected)).toBeVisible();
  await press(t.storage.disk.mount);
  await press(t.storage.key.unlock);
  await page.getByLabel(t.storage.key.secret).fill('four words are enough');
  await press(t.storage.key.unlock);
  await expect(page.getByText(new RegExp(`${t.storage.disk.layouts.Mirrored}.*encrypted.*free of`))).toBeVisible();

  await page.goto('/store');
  await page.getByRole('button', { name: t.add.installNamed('Navidrome') }).click();
  await page.getByLabel(t.storage.places.forApp).selectOption('safe');
  await page
    .getByRole('dialog')
    .getByRole('button', { name: t.add.installNamed('Navidrome') })
    .click();
  await press(t.add.signIn.done);
  await page.goto('/disks');
  await expect(page.getByRole('listitem').filter({ hasText: t.storage.places.appData('Navidrome') })).toContainText(
    'safe',
  );
});

test('the drive with the backups says so', async ({ ownHome }) => {
  const { page, server } = await ownHome();
  const spec = { disk: { uuid: '9b2e61d4-30c7-4f58-a1e9-6d04c8b7f253' } };
  await server.apply(
    JSON.stringify({ apiVersion: 'hearth.dev/v1', kind: 'BackupTarget', metadata: { name: 'usb' }, spec }),
  );
  await page.goto('/disks');
  await expect(page.getByRole('listitem').filter({ hasText: t.storage.drives.backups })).toContainText('FAKE-7F2K');
});

test('a removed disk with data is not offered for erasing, and returns under its name', async ({ ownHome }) => {
  const { page, server } = await ownHome();
  await server.cli('disk', 'add', 'tank', '/dev/sdb');
  await server.cli('disk', 'move', 'folder/photos', 'tank');
  await page.goto('/disks');
  await page.getByRole('button', { name: t.storage.disk.remove, exact: true }).click();
  await expect(page.getByRole('dialog')).toContainText(t.storage.disk.stops(t.shares.names.photos));
  await page.getByRole('dialog').getByRole('button', { name: t.storage.disk.remove }).click();
  await expect(page.getByText(t.storage.removed('tank', t.shares.names.photos))).toBeVisible();
  const drive = page.getByRole('listitem').filter({ hasText: t.storage.drives.holds(t.shares.names.photos) });
  await expect(drive).toContainText(t.storage.drives.holdsHint);
  await expect(drive.getByRole('button', { name: t.storage.drives.erase })).toHaveCount(0);
  await drive.getByRole('button', { name: t.storage.drives.add }).click();
  await expect(page.getByLabel(t.storage.name)).toHaveValue('tank');
});
