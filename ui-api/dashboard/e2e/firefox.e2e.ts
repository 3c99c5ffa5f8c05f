/** The most important tasks in Debian's Firefox, which Playwright drives through WebDriver BiDi. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { type Browser, firefox } from '@playwright/test';
import { expect, newDevice, PASSWORD, test } from './browser';
import { passwordField, press } from './household';

const PICTURE = join(import.meta.dirname, '../public/icon-192.png');

/** Firefox calls its maker's servers by itself. All but loopback goes to a proxy that hangs up, and it resolves no name. */
async function withFirefox(use: (browser: Browser) => Promise<void>): Promise<void> {
  const proxy = createServer((connection) => connection.destroy()).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  const { port } = proxy.address() as AddressInfo;
  let browser: Browser | undefined;
  try {
    browser = await firefox.launch({
      channel: 'moz-firefox',
      executablePath: process.env.HEARTH_FIREFOX ?? '/usr/bin/firefox-esr',
      // In place of those that the configuration has for Chromium.
      args: [],
      env: process.env,
      firefoxUserPrefs: {
        'network.proxy.type': 1,
        'network.proxy.http': '127.0.0.1',
        'network.proxy.http_port': port,
        'network.proxy.ssl': '127.0.0.1',
        'network.proxy.ssl_port': port,
        'network.proxy.allow_hijacking_localhost': false,
        'network.proxy.allow_bypass': false,
        'network.proxy.failover_direct': false,
        'network.dns.disabled': true,
        'network.trr.mode': 5,
        'network.connectivity-service.enabled': false,
        'network.captive-portal-service.enabled': false,
      },
    });
    await use(browser);
  } finally {
    await browser?.close();
    proxy.close();
  }
}

test('a member signs in, uploads and views a photo in Firefox', { tag: '@long' }, async ({ ownHome, newPerson }) => {
  const { server } = await ownHome();
  await newPerson(server, 'ben');
  await withFirefox(async (browser) => {
    const page = await (await newDevice(browser, server.url)).newPage();
    await page.goto(server.url);
    expect(await page.evaluate(() => navigator.userAgent)).toContain('Firefox');
    await page.getByLabel('Name', { exact: true }).fill('ben');
    await passwordField(page).fill(PASSWORD);
    await press(page, 'Sign in');
    await page.getByRole('navigation', { name: 'Main' }).getByRole('link', { name: 'Files' }).click();
    await page.getByRole('link', { name: /’s files/ }).click();
    await expect(page.getByText('This folder is empty.')).toBeVisible();

    await page.locator('input[type=file][multiple]').setInputFiles(PICTURE);
    await expect(page.getByRole('region', { name: 'Uploads' })).toContainText('Uploaded 1 of 1.');
    await press(page, 'icon-192.png');
    const viewer = page.getByRole('dialog');
    await expect(viewer.getByRole('img', { name: 'icon-192.png' })).toHaveJSProperty('naturalWidth', 192);
    await page.keyboard.press('Escape');
    await expect(viewer).toBeHidden();
  });
  const copy = join(server.dataDir, 'copy.png');
  await server.cli('files', 'download', 'ben/icon-192.png', copy);
  expect(readFileSync(copy)).toEqual(readFileSync(PICTURE));
});
