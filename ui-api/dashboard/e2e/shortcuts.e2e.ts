/** Further pages of an app, and shortcuts. */
import { expectAccessible } from './accessibility';
import { expect, test } from './browser';
import { unfold } from './navigation';

const MEDIA = JSON.stringify({
  apiVersion: 'hearth.dev/v1',
  kind: 'App',
  metadata: { name: 'media', namespace: 'household' },
  spec: {
    mainService: 'web',
    compose: 'services: { web: { image: "example/web:1", expose: ["8080"] }, sync: { image: "example/sync:1" } }',
  },
});

test('an admin adds a page and a shortcut, and removes both', { tag: '@long' }, async ({ ownHome }) => {
  const { page } = await ownHome({ manifests: MEDIA, ready: ['media'] });
  const sheet = page.getByRole('dialog');
  const press = (name: string) => page.getByRole('button', { name, exact: true }).last().click();
  const field = (name: string) => sheet.getByLabel(name, { exact: true });
  await page.goto('/apps/household/media');
  await press('Add a page');
  await field('Name of the page').fill('two words');
  await field('Part of the app').selectOption('sync');
  await field('Port of that part').fill('8384');
  await press('Save');
  await expect(field('Name of the page')).toHaveAccessibleDescription(/only a-z/);
  await expectAccessible(page);
  await field('Name of the page').fill('sync');
  await press('Save');
  await expect(page.getByText('Leads to port 8384 of sync.')).toBeVisible();

  await page.goto('/names');
  const row = page.getByRole('row').filter({ hasText: 'media-sync.local' });
  await expect(row).toContainText('Works');
  await unfold(page, 'Shortcuts');
  await press('Add a shortcut');
  await field('Name').fill('Printer');
  await field('Web address').fill('http://localhost');
  await field('Give it an address of Hearth').check();
  await field('Name in the address').fill('printer');
  await press('Save');
  await expect(field('Web address')).toHaveAccessibleDescription(/private IPv4 address/);
  await expectAccessible(page);
  await field('Web address').fill('http://192.168.1.30/jobs');
  await press('Save');
  await expect(page.getByRole('row').filter({ hasText: 'printer.local' })).toContainText('Leads to 192.168.1.30');

  await page.goto('/');
  await expect(page.getByRole('link', { name: /^Printer/ })).toHaveAttribute('href', /\/jobs$/);
  await page.goto('/apps/household/media');
  await press('Change Page sync');
  await press('Remove the page sync');
  await expect(sheet).toHaveCount(0);
  await page.goto('/names');
  await press('Change Printer');
  await press('Remove the shortcut Printer');
  await expect(page.getByRole('row').filter({ hasText: /printer\.local|media-sync/ })).toHaveCount(0);
});
