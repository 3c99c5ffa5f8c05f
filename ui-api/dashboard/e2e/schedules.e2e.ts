/** An app's Schedules tab, against a real server over a simulated machine. */
import { expect, test } from './browser';
import { webApp } from './server';
import { t } from './texts';

const texts = t.schedules;

test('a schedule is added, run and deleted', async ({ ownHome }) => {
  const { page, server } = await ownHome();
  await server.apply(webApp('diary'));
  await page.goto('/apps/household/diary/schedules');
  await expect(page.getByRole('heading', { level: 1 })).toContainText(t.app.states.ready.sentence);
  await page.getByRole('button', { name: texts.add }).click();
  await page.getByRole('textbox', { name: texts.name }).fill('export');
  await page.getByRole('textbox', { name: texts.command }).fill('diary-export > /data/all');
  await page.getByRole('textbox', { name: texts.cron }).fill('at night');
  await page.getByRole('button', { name: t.shell.save }).click();
  await expect(page.getByRole('textbox', { name: texts.cron })).toHaveAttribute('aria-invalid', 'true');
  await page.getByRole('textbox', { name: texts.cron }).fill('0 2 29 2 *');
  await page.getByRole('button', { name: t.shell.save }).click();

  const card = page.getByRole('region', { name: 'export' });
  await expect(card).toContainText('diary-export > /data/all');
  await card.getByRole('button', { name: texts.runNow }).click();
  await expect(card.getByRole('status')).toContainText(texts.succeeded);

  await card.getByRole('button', { name: t.shell.change }).click();
  await page.getByRole('button', { name: texts.remove }).click();
  await expect(page.getByText(texts.none)).toBeVisible();
});
