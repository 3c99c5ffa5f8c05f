/** Looks for English on pages that are shown in German. */
import { expect, type Locator, type Page } from '@playwright/test';

/** Nearly every English sentence has one of these words, and no German one. */
const ENGLISH =
  /\b(the|is|are|not|no|has|have|its|it|and|of|to|for|with|cannot|does|waiting|failed|free|disk(?![/-])|pull(ed|ing)?|created?)\b/i;

export async function expectNoEnglish(part: Locator, place: string): Promise<void> {
  await expect(part.locator('[aria-busy=true]')).toHaveCount(0);
  const lines = (await part.innerText()).split('\n');
  // Commands and paths are the same in every language.
  const words = (line: string) => line.replace(/`[^`]*`|\bhearth [a-z].*|\S*\/\S+/g, '');
  expect.soft([...new Set(lines.filter((line) => ENGLISH.test(words(line))))], place).toEqual([]);
}

/** Visits the pages on which a fault of this app, or of its disk, can show. */
export async function expectGermanPages(page: Page, app: string, fault: string, origin = ''): Promise<void> {
  const own = ['', '/status', '/updates'].map((tab) => `/apps/household/${app}${tab}`);
  for (const path of ['/', ...own, '/disks', '/shares', '/health', '/activity']) {
    await page.goto(origin + path);
    await expect(page.getByRole('heading', { level: 1 })).toBeVisible();
    await expect(page.locator('html')).toHaveAttribute('lang', 'de-DE');
    await expectNoEnglish(page.locator('body'), `${fault}: ${path}`);
  }
}
