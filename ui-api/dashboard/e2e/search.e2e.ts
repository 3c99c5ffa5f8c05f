/** The search finds pages by everyday words, and files by name. */
import type { Page } from '@playwright/test';
import { expect, heading, test } from './browser';
import { t } from './texts';

const hits = (page: Page) => page.getByRole('dialog').locator('.mantine-Spotlight-action');

async function search(page: Page, words: string): Promise<void> {
  await page.getByRole('dialog').getByRole('textbox').fill(words);
}

test('a member finds their files, and only the pages that they may visit', async ({ ownHome, newUser }) => {
  const { server } = await ownHome();
  const page = await newUser(server, 'ben');
  await page.goto('/files');
  await page.getByRole('link', { name: /’s files/ }).click();
  await expect(page.getByText(t.files.empty)).toBeVisible();
  const chooser = page.waitForEvent('filechooser');
  await page.getByRole('button', { name: t.files.uploadFiles, exact: true }).click();
  await (await chooser).setFiles({ name: 'zanzibar 1.50.txt', mimeType: 'text/plain', buffer: Buffer.from('Sun') });
  await expect(page.getByRole('region', { name: t.files.uploads.title })).toContainText(t.files.uploads.finished(1, 1));

  await page.goto('/');
  await expect(heading(page)).toBeVisible();
  await page.keyboard.press('Control+k');
  await search(page, 'password');
  await expect(hits(page).first()).toContainText(t.search.labels.password);
  await search(page, 'trash');
  await expect(hits(page).first()).toContainText(/Recycle bin.*’s files/);
  await search(page, 'raid');
  await expect(hits(page).first(), 'only the manual has it for a member').toContainText(t.search.manual(''));
  await search(page, 'qwxz');
  await expect(page.getByRole('dialog')).toContainText(t.shell.searchEmpty);
  await search(page, 'Zanzib');
  await expect(hits(page)).toHaveText([/zanzibar 1\.50\.txt.*’s files/]);
  await page.keyboard.press('Enter');
  await expect(page.getByRole('dialog').filter({ hasText: 'Sun' })).toContainText('zanzibar 1.50.txt');
  await page.keyboard.press('Escape');
  await expect(heading(page)).toContainText('’s files');
});
