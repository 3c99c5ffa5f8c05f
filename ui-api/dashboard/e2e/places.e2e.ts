/** The seven places with their tabs, the bar of a phone, and what Home begins with. */
import { expect, heading, PHONE, test } from './browser';
import { expectTilesOnFirstScreen, goTo, mainNavigation, PLACES, placeName, tabs } from './navigation';
import { webApp } from './server';

const startsWith = (names: string[]) => names.map((name) => new RegExp(`^${name}`));

test('every page is in its place, at its address', { tag: '@long' }, async ({ page }) => {
  await page.goto('/');
  const rail = mainNavigation(page);
  await expect(rail.getByRole('link')).toHaveText([/Hearth/, ...startsWith(Object.keys(PLACES)), /Admin/]);
  for (const [place, parts] of Object.entries(PLACES)) {
    for (const [name, path] of Object.entries(parts)) {
      await goTo(page, name);
      await expect(page).toHaveURL(path);
      await expect(rail.getByRole('link', { name: place })).toHaveAttribute('aria-current', 'page');
      if (name !== place) await expect(tabs(page).locator('[aria-current]')).toHaveText(name);
    }
  }
  await page.goto('/advanced/access');
  await expect(placeName(page)).toHaveText('Settings');
  await expect(tabs(page).locator('[aria-current]')).toHaveText('Advanced');
});

test('a phone shows tiles first, with six apps and two problems', async ({ ownHome }) => {
  const manifests = ['a', 'b', 'c', 'd', 'e', 'f'].map(webApp).join('');
  const registry = { versions: {}, unknown: ['example/e:1', 'example/f:1'], unreachable: [], is_down: false };
  const { page } = await ownHome({ manifests, machine: { registry }, ready: ['a', 'b', 'c', 'd'] });
  await page.setViewportSize(PHONE);
  await expect(heading(page)).toContainText('Two things need you.');
  await expectTilesOnFirstScreen(page);
  await expect(page.getByRole('link', { name: 'Your data has no backup' })).toBeInViewport();
  await expect(page.locator('.bar > *')).toHaveText(startsWith(['Home', 'Files', 'Store', 'More']));

  await page.getByRole('button', { name: 'See what needs you' }).click();
  await expect(page.locator('.issues > li').first()).toBeInViewport();
  await goTo(page, 'Health');
  await expect(page.getByText('Nothing is backed up')).toBeVisible();
  await expect(heading(page), 'Health counts as Home does').toHaveText('Two things need you.');
  await goTo(page, 'Addresses');
  await expect(page.getByRole('link', { name: 'Download the certificate' })).toBeInViewport();
  await expect(page.getByLabel('More networks')).toBeHidden();
});

test('a member has three places, and the rest beside the account', { tag: '@long' }, async ({ ownHome, newPerson }) => {
  const ben = await newPerson((await ownHome()).server, 'ben');
  await expect(mainNavigation(ben).getByRole('link')).toHaveText([/Hearth/, 'Home', 'Store', 'Files', /ben/i]);
  await ben.goto('/remote');
  await expect(placeName(ben)).toHaveText('You');
  const own = ['Overview', 'Notifications', 'Away from home', 'Addresses', 'Updates', 'Activity', 'Manual'];
  await expect(tabs(ben).getByRole('link')).toHaveText(own);
  await tabs(ben).getByRole('link', { name: 'Updates' }).click();
  await expect(heading(ben)).toHaveText('No updates were found.');
  await expect(ben.getByRole('region', { name: 'Updates of Hearth' })).toHaveCount(0);
});
