/** Updates in the settings, on a simulated machine. */
import { expectAccessible, expectToFit } from './accessibility';
import { expect, PHONE, test } from './browser';

const notes = '## 2.0.0\n\n- Shows <img src=x> as text,\n  and [links](docs/a.md) too.';
const releases = { published: { version: '2.0.0', notes, bytes: 47e6 }, vulnerable_packages: ['libssl3'] };

test('an admin finds and installs updates, and leaves them to the night', async ({ ownHome }) => {
  const { page, server } = await ownHome({ machine: { releases } });
  await page.setViewportSize(PHONE);
  await page.goto('/settings');
  const updates = page.getByRole('region', { name: 'Updates' });
  await updates.getByRole('button', { name: 'Look for updates' }).click();
  await expect(updates).toContainText('Shows <img src=x> as text, and links too.');
  await updates.getByLabel('Restart at night').click();
  await expect(updates.getByLabel('Restart at night')).toBeChecked();
  await expectAccessible(page);
  await expectToFit(page);
  await updates.screenshot({ path: test.info().outputPath('updates.png') });
  await server.cli('machine', 'set', '--at-night', 'nothing');
  await expect(updates.getByLabel('Restart at night')).not.toBeChecked();

  await updates.getByRole('button', { name: 'Install Hearth 2.0.0' }).click();
  await expect(updates).toContainText('This is Hearth 2.0.0.');
  await updates.getByRole('button', { name: 'Install security updates' }).click();
  await expect(updates).toContainText('only after a restart');
});
