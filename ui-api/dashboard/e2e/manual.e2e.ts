/** The manual, as the server itself serves it. */
import { expectAccessible } from './accessibility';
import { expect, heading, newDevice, test } from './browser';
import { t } from './texts';

test('the manual opens from the dashboard, and its links lead on', async ({ page }) => {
  await page.goto('/settings');
  const opened = page.context().waitForEvent('page');
  await page.getByRole('link', { name: t.shell.manual }).click();
  const manual = await opened;
  await manual.getByRole('link', { name: 'Reasons' }).click();
  await expect(manual.getByRole('cell', { name: 'ImagePullFailed' })).toBeVisible();
  await manual.getByRole('link', { name: 'Manual' }).click();
  await manual.getByRole('link', { name: 'Back up', exact: true }).click();
  await manual.getByRole('link', { name: 'an approval' }).click();
  await expect(manual.getByRole('heading', { name: 'Approvals', exact: true })).toBeInViewport();
  await expectAccessible(manual);
  await manual.emulateMedia({ colorScheme: 'dark' });
  await expectAccessible(manual, 'color-contrast');
});

test('somebody who cannot sign in can read the manual', async ({ browser, server }) => {
  const page = await (await newDevice(browser, server.url)).newPage();
  await page.goto('/manual');
  await page.getByRole('link', { name: 'Troubleshooting' }).click();
  await expect(heading(page)).toHaveText('Find out what is wrong');
  await page.context().close();
});

test('links to the pages of earlier releases lead to their content', async ({ page }) => {
  const headings = {
    'backup-and-recovery': 'Save and repair the configuration of Hearth',
    readiness: 'When an app counts as ready',
    sizes: 'The size of a home',
    'time-zone': 'Show the right time in an app',
    usage: 'See what is busy',
  };
  for (const [former, name] of Object.entries(headings)) {
    await page.goto(`/manual/${former}.html`, { waitUntil: 'commit' });
    await expect(page.getByRole('heading', { name })).toBeInViewport();
  }
});
