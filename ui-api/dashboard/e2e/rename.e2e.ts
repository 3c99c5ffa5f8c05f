/** Renaming an app, against a real server over a simulated machine. */
import { expect, heading, test } from './browser';
import { webApp } from './server';
import { t } from './texts';

test('an app is renamed, and keeps its URL', async ({ ownHome }) => {
  const { page } = await ownHome({ manifests: webApp('diary'), ready: ['diary'] });
  await page.goto('/apps/household/diary');
  await page.getByRole('button', { name: t.home.moreFor('Diary') }).click();
  await page.getByRole('menuitem', { name: t.app.menu.rename }).click();
  const name = page.getByRole('textbox', { name: t.app.rename.name });
  await name.fill('my journal');
  await name.press('Enter');
  await expect(page.getByRole('dialog')).toContainText(t.app.menu.failed);
  await name.fill('Journal');
  await name.press('Enter');
  await expect(page).toHaveURL('/apps/household/journal');
  await expect(heading(page)).toContainText(t.app.states.ready.sentence);
  await expect(page.getByRole('main')).toContainText('diary.local');
  await expect(page.getByRole('main')).toContainText(t.details.changes.renamed('diary'));
});
