/** The terminal on an app's page, against a real server over a simulated machine. */
import { expect, test } from './browser';
import { webApp } from './server';
import { t } from './texts';

test('a terminal runs commands, follows the window, and is in the history', async ({ ownHome }) => {
  const { page, server } = await ownHome();
  await server.apply(webApp('diary'));
  await page.goto('/apps/household/diary/terminal');
  await expect(page.getByRole('heading', { level: 1 })).toContainText(t.app.states.ready.sentence);
  await page.getByRole('button', { name: t.details.terminal.open }).click();
  const screen = page.locator('.xterm-rows');
  await expect(screen).toContainText('$');
  const lastSize = async () => {
    await page.keyboard.type('stty size\n');
    return (await screen.locator('> div').allTextContents()).findLast((row) => /^\d+\s\d+/.test(row)) ?? '';
  };
  await expect.poll(lastSize).toMatch(/^[1-9]/);
  const before = await lastSize();
  await page.setViewportSize({ width: 700, height: 900 });
  await expect.poll(lastSize).not.toBe(before);

  await page.keyboard.type('echo <b>text</b>; exit 3\n');
  await expect(screen.getByText('<b>text</b>', { exact: true })).toBeVisible();
  await expect(page.getByText(t.details.terminal.ended)).toBeVisible();
  await page.keyboard.press('Shift+Tab');
  await expect(page.getByRole('checkbox', { name: t.details.terminal.oneOff })).toBeFocused();
  await page.getByRole('link', { name: t.details.tabs.changes }).click();
  await expect(page.getByText(t.details.changes.requests['hearth.dev/last-command'])).toBeVisible();
});

test('a stopped app gets a one-off container', async ({ ownHome }) => {
  const { page, server } = await ownHome();
  await server.apply(webApp('diary'));
  await page.goto('/apps/household/diary/terminal');
  await expect(page.getByRole('heading', { level: 1 })).toContainText(t.app.states.ready.sentence);
  await page.getByRole('button', { name: t.home.moreFor('Diary') }).click();
  await page.getByRole('menuitem', { name: t.app.menu.stop }).click();
  await expect(page.getByText(t.details.stoppedHint)).toBeVisible();
  const oneOff = page.getByRole('checkbox', { name: t.details.terminal.oneOff });
  await expect(oneOff).toBeChecked();
  await oneOff.uncheck();
  await page.getByRole('button', { name: t.details.terminal.open }).click();
  await expect(page.getByRole('alert')).toContainText('is not running');
  await oneOff.check();
  await page.getByRole('button', { name: t.details.terminal.open }).click();
  await expect(page.locator('.xterm-rows')).toContainText('$');
});
