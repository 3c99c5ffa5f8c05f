/** The page Settings: the server's name, time zone, power and address, and televisions. */
import type { Page } from '@playwright/test';
import { expectAccessible, expectToFit } from './accessibility';
import { expect, PHONE, test } from './browser';
import { goTo, placeName } from './navigation';
import type { Server } from './server';

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const field = (page: Page, name: string) => page.getByRole('textbox', { name, exact: true });
const status = (page: Page, text: string) => page.getByRole('status').filter({ hasText: text });
const read = async (server: Server, object: string) => JSON.parse(await server.cli('get', object, '-o', 'json'));

test('the search finds the settings by what they do', async ({ page }) => {
  await page.goto('/');
  await page.getByRole('button', { name: /^Search/ }).click();
  const search = page.getByRole('dialog');
  for (const [words, name] of Object.entries({
    settings: 'Settings',
    restart: 'Restart or switch off the server',
    'time zone': 'Change the server’s name or time zone',
    language: 'Choose my language',
    network: 'Give the server a fixed address',
    DLNA: 'Show folders on televisions',
  })) {
    await search.getByRole('textbox').fill(words);
    await expect(search.getByRole('button', { name, exact: true }), words).toBeVisible();
  }
  await search.getByRole('button', { name: 'Show folders on televisions' }).click();
  await expect(placeName(page)).toHaveText('Settings');
});

test('an admin names the server, sets its zone and restarts it', async ({ ownHome }) => {
  const { page, server } = await ownHome();
  await goTo(page, 'Settings');
  await field(page, 'Name of the server').fill('our attic');
  await button(page, 'Save').click();
  await expect(field(page, 'Name of the server')).toHaveAccessibleDescription(/letters from a to z/);
  await field(page, 'Name of the server').fill('Attic');
  await button(page, 'Save').click();
  await expect(status(page, 'It is saved.')).toBeVisible();
  await page.getByRole('combobox', { name: 'Time zone' }).fill('berlin');
  await button(page, 'Save').click();
  await expect
    .poll(async () => (await read(server, 'machine/main')).status)
    .toMatchObject({ hostName: 'attic', timeZone: 'Europe/Berlin' });

  await button(page, 'Restart').click();
  await expectAccessible(page);
  await button(page, 'Restart the server').click();
  await expect(status(page, 'The server is restarting.')).toBeVisible();
});

test('a fixed address is kept, and another change is taken back', async ({ ownHome }) => {
  const { page } = await ownHome();
  await page.setViewportSize(PHONE);
  await page.goto('/settings');
  await button(page, 'Change the address').click();
  const address = (await field(page, 'Router').inputValue()).replace(/\d+$/, '77');
  await field(page, 'Address').fill('300.1.1.1');
  await button(page, 'Try this address').click();
  await expect(field(page, 'Address')).toHaveAccessibleDescription(/Enter the address of a device/);
  await field(page, 'Address').fill(address);
  await expect(page.getByRole('link', { name: page.url().replace('127.0.0.1', address) })).toBeVisible();
  await expectAccessible(page);
  await expectToFit(page);
  await button(page, 'Try this address').click();
  await expect(page.getByRole('timer')).toContainText(/returns in [45]:\d\d/);
  await button(page, 'Keep this address').click();
  await expect(status(page, 'The new address is kept')).toBeVisible();

  await button(page, 'Change the address').click();
  await page.getByRole('radio', { name: 'From the router' }).check();
  await expect(page.getByRole('link', { name: /hearth\.local.*settings/ })).toBeVisible();
  await button(page, 'Try this address').click();
  await button(page, 'Go back').click();
  await expect(button(page, 'Change the address')).toBeVisible();
  await page.reload();
  await expect(page.getByText(`The server has the fixed address ${address}.`)).toBeVisible();
});

test('televisions get the folders that are switched on', async ({ ownHome }) => {
  const { page, server } = await ownHome();
  const tick = (name: string) => page.getByRole('checkbox', { name: `Play ${name} on televisions` });
  await page.goto('/settings');
  await tick('films from Media').click();
  await expect(status(page, 'offers these folders')).toBeVisible();
  expect((await read(server, 'mediaserver/home')).spec.folders).toEqual(['media/movies']);

  await page.goto('/shares/household/media');
  await expect(tick('films from Media')).toBeChecked();
  await tick('Media').click();
  await expect(tick('Media')).toBeChecked();
  expect((await read(server, 'mediaserver/home')).spec.folders).toEqual(['media']);
  await tick('Media').click();
  await expect(tick('films from Media')).not.toBeChecked();
});

test('a member has no settings of the server', { tag: '@long' }, async ({ ownHome, newPerson }) => {
  const member = await newPerson((await ownHome()).server, 'anna');
  await expect(member.getByRole('link', { name: 'Settings', exact: true })).toHaveCount(0);
});
