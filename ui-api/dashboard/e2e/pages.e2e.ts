/** Every page: no accessibility problem, and nothing wider than a phone. */
import type { Page } from '@playwright/test';
import { expectAccessible, expectAccessibleInBothSchemes, expectToFit, switchToDark } from './accessibility';
import { expect, heading, PHONE, test } from './browser';
import { containing, defined, t } from './texts';

const PAGES = {
  '/': /need/,
  '/store': containing(t.add.sentence),
  '/store/frigate': /Frigate/,
  '/updates': /update|check/,
  '/files': /files/,
  '/links': containing(t.places.linksPage.sentence),
  '/phone-backup': containing(t.photos.backup.heading),
  '/shares': /shared/,
  '/names': /addresses/,
  '/backups': /backed up/,
  '/people': containing(t.users.sentence(0)),
  '/drift': containing(t.drift.none),
  '/activity': containing(t.pages.activity.sentence),
  '/open?route=a&to=b&browser=c': containing(t.access.open.refused),
  '/health': /need/,
  '/usage': containing(t.usage.sentence),
  '/disks': containing(t.storage.none),
  '/notifications': /goes wrong/,
  '/account': /Hello/,
  '/settings': containing(t.settings.sentence),
  '/settings/machines': containing(t.machines.count(1)),
  '/settings/git': containing(t.git.none),
  '/advanced': containing(t.advanced.sentence),
  '/advanced/machine': /server/,
  '/advanced/support': /help/,
  '/advanced/backup': /backup/,
  '/advanced/access': containing(t.tokens.sentence),
  '/advanced/containers': /Containers/,
  '/advanced/containers/household/jellyfin-jellyfin': /jellyfin/,
  '/apps/household/jellyfin': containing(t.app.states.ready.sentence),
  '/apps/household/paperless/status': containing(defined(t.reasons.CrashLoopBackOff?.state)),
  '/apps/household/paperless/logs': containing(defined(t.reasons.CrashLoopBackOff?.state)),
  '/apps/household/paperless/files': containing(defined(t.reasons.CrashLoopBackOff?.state)),
  '/apps/household/paperless/schedules': containing(defined(t.reasons.CrashLoopBackOff?.state)),
  '/apps/household/paperless/terminal': containing(defined(t.reasons.CrashLoopBackOff?.state)),
  '/apps/household/jellyfin/usage': containing(t.app.states.ready.sentence),
  '/apps/household/jellyfin/updates': containing(t.app.states.ready.sentence),
  '/apps/household/jellyfin/changes': containing(t.app.states.ready.sentence),
  '/apps/household/jellyfin/configuration': containing(t.app.states.ready.sentence),
};

/** The main pages. Only the long run checks the others. */
const SAMPLE = [
  '/',
  '/store',
  '/files',
  '/backups',
  '/settings',
  '/advanced',
  '/apps/household/jellyfin/configuration',
];

async function open(page: Page, path: string, title: RegExp): Promise<void> {
  await page.goto(path);
  await expect(heading(page)).toContainText(title);
  await expect(page.locator('[aria-busy=true]')).toHaveCount(0);
}

for (const [path, title] of Object.entries(PAGES)) {
  test(`${path} is accessible and fits a phone`, { tag: SAMPLE.includes(path) ? [] : ['@long'] }, async ({ page }) => {
    await open(page, path, title);
    await expectAccessibleInBothSchemes(page);
    await page.setViewportSize(PHONE);
    await expectToFit(page);
  });

  test(`${path} works narrow, with large text and with longer words`, { tag: '@long' }, async ({ page }) => {
    await page.setViewportSize({ width: 320, height: 700 });
    await open(page, path, title);
    await expectToFit(page, 'at 320 px');
    await expectAccessible(page);

    await page.setViewportSize({ width: 1280, height: 800 });
    await switchToDark(page);
    await page.evaluate(() => document.documentElement.style.setProperty('font-size', '200%'));
    await expectToFit(page, 'with 200 % text');
    await expectAccessible(page);

    await page.setViewportSize(PHONE);
    await open(page, `${path}?language=pseudo`, /./);
    await expectToFit(page, 'with longer words');
  });
}

test('the addresses page offers ports and the certificate', async ({ page }) => {
  await page.goto('/names');
  await expect(page.getByRole('row', { name: /jellyfin.local/ })).toContainText(/192.168.1.5:19\d{3}/);
  const download = page.waitForEvent('download');
  await page.getByRole('link', { name: t.pages.addresses.certificate.download }).click();
  expect((await download).suggestedFilename()).toBe('hearth.crt');
});

test('the search opens an app with the keyboard alone', async ({ page }) => {
  await page.goto('/');
  await expect(page.getByRole('heading', { level: 1 })).toBeVisible();
  await page.keyboard.press('Control+k');
  await page.getByRole('dialog').getByRole('textbox').pressSequentially('recipes');
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('heading', { level: 1 })).toContainText('Mealie');

  await page.keyboard.press('Control+k');
  await page
    .getByRole('dialog')
    .getByRole('textbox')
    .fill(`mealie ${defined(t.form.app['spec.webPort']?.label)}`);
  await page.keyboard.press('Enter');
  await expect(page.getByLabel(defined(t.form.app['spec.webPort']?.label))).toBeFocused();
});
