/** Links to files, from their sheet to the visitor's page. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { expectAccessible, expectToFit } from './accessibility';
import { expect, heading, newDevice, PHONE, test } from './browser';
import { defined, t } from './texts';

const PICTURE = readFileSync(join(import.meta.dirname, '../public/icon-192.png'));
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });

async function createLink(page: Page, fill: () => Promise<void>): Promise<string> {
  await page.getByRole('main').getByRole('link', { name: 'Trip', exact: true }).click({ button: 'right' });
  await page.getByRole('menuitem', { name: t.files.sendLink }).click();
  await fill();
  await button(page, t.links.create).click();
  const url = (await page.getByRole('dialog').locator('code').textContent()) ?? '';
  await button(page, t.links.done).click();
  return url;
}

test('a relative uploads and downloads through links', async ({ browser, ownHome, newUser }) => {
  const { server } = await ownHome();
  const page = await newUser(server, 'ben');
  await page.goto('/files/ben');
  await expect(page.getByText(t.files.empty)).toBeVisible();
  await button(page, t.files.newFolder).click();
  await page.getByRole('textbox', { name: t.files.name }).fill('Trip');
  await page.keyboard.press('Enter');
  const forUploads = await createLink(page, () => page.getByRole('dialog').getByText(t.links.Upload).click());
  const forDownloads = await createLink(page, () => page.getByLabel(t.links.password).fill('sea and sun'));

  const phone = await (await newDevice(browser, server.url, 'de-AT')).newPage();
  await phone.setViewportSize(PHONE);
  await phone.goto(forUploads);
  const [chooser] = await Promise.all([phone.waitForEvent('filechooser'), button(phone, 'Dateien auswählen').click()]);
  await chooser.setFiles({ name: '<b>beach.png', mimeType: 'image/png', buffer: PICTURE });
  await expect(phone.getByRole('status')).toHaveText('1 von 1 hochgeladen.');

  await phone.goto(forDownloads);
  await phone.getByLabel('Passwort').fill('a wrong one');
  await button(phone, 'Öffnen').click();
  await expect(phone.getByRole('alert')).toContainText('Falsches Passwort');
  await phone.getByLabel('Passwort').fill('sea and sun');
  await button(phone, 'Öffnen').click();
  const tile = phone.getByRole('button', { name: '<b>beach.png' });
  await expect(tile.locator('img')).toHaveJSProperty('naturalWidth', 192);
  await expectAccessible(phone);
  await expectToFit(phone);
  await tile.click();
  await expect(phone.getByRole('dialog').getByRole('img')).toHaveJSProperty('naturalWidth', 192);
  await button(phone, 'Schließen').click();
  const started = phone.waitForEvent('download');
  await phone.getByRole('link', { name: 'Alles herunterladen' }).click();
  expect(readFileSync(await (await started).path()).includes(PICTURE)).toBe(true);

  // A new folder with the same name is shared only once its owner says so.
  await page.getByRole('main').getByRole('link', { name: 'Trip', exact: true }).click({ button: 'right' });
  await page.getByRole('menuitem', { name: t.files.delete }).click();
  await expect(page.getByText(t.files.empty)).toBeVisible();
  await button(page, t.files.newFolder).click();
  await page.getByRole('textbox', { name: t.files.name }).fill('Trip');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('main').getByRole('link', { name: 'Trip', exact: true })).toBeVisible();
  await page.goto('/links');
  const row = page.getByRole('row').filter({ hasText: t.links.withPassword });
  await expect(row).toContainText(defined(t.links.problems.Replaced));
  await row.getByRole('button', { name: t.links.attachAction('Trip') }).click();
  await button(page, t.links.attach).click();
  await expect(row).not.toContainText(defined(t.links.problems.Replaced));
  await row.getByRole('button', { name: t.links.editAction('Trip') }).click();
  await expect(page.getByLabel(t.links.lifetime)).toHaveValue('unchanged');
  await page.getByLabel(t.links.lifetime).selectOption(t.links.forever);
  await button(page, t.links.save).click();
  await expect(row).toContainText(t.links.forever);
  await row.getByRole('button', { name: t.links.editAction('Trip') }).click();
  await expect(page.getByLabel(t.links.lifetime)).toHaveValue('forever');
  await button(page, t.links.save).click();
  await row.getByRole('button', { name: t.links.copyAction('Trip') }).click();
  await expect(page.getByRole('dialog').locator('code')).toHaveText(forDownloads);
  await button(page, t.links.done).click();
  await row.getByRole('button', { name: t.links.revokeAction('Trip') }).click();
  await button(page, t.links.revoke).click();
  await expect(row).toBeHidden();
  await phone.getByRole('link', { name: 'Alles herunterladen' }).click();
  await expect(heading(phone)).toHaveText('Dieser Link wurde widerrufen');
  await phone.goto(forDownloads);
  await expect(heading(phone)).toHaveText('Dieser Link wurde widerrufen');

  // Several files are sent as copies in a new folder, and never in one that exists.
  await page.goto('/files/ben');
  const [picker] = await Promise.all([page.waitForEvent('filechooser'), button(page, t.files.uploadFiles).click()]);
  await picker.setFiles(['a.png', 'b.png', 'c.png'].map((name) => ({ name, mimeType: 'image/png', buffer: PICTURE })));
  await expect(page.getByText(t.files.uploads.finished(3, 3))).toBeVisible();
  for (const name of ['a.png', 'b.png']) await page.getByRole('checkbox', { name }).check();
  await button(page, t.files.sendLink).click();
  const sheet = page.getByRole('dialog');
  await sheet.getByRole('textbox', { name: t.files.name }).fill('Trip');
  await button(page, t.links.gather.button).click();
  await expect(sheet.getByRole('textbox', { name: t.files.name })).toHaveAttribute('aria-invalid', 'true');
  await sheet.getByRole('textbox', { name: t.files.name }).fill('For Oma');
  await button(page, t.links.gather.button).click();
  await button(page, t.links.create).click();
  await phone.goto((await sheet.locator('code').textContent()) ?? '');
  await expect(phone.getByRole('button', { name: 'a.png' })).toBeVisible();
  await expect(phone.getByRole('button', { name: /\.png/ })).toHaveCount(2);
  await phone.context().close();
});

test('a restored link works once it is re-enabled', { tag: '@long' }, async ({ browser, ownHome, newUser }) => {
  const { server } = await ownHome();
  const page = await newUser(server, 'ben');
  await page.goto('/files/ben');
  await expect(page.getByText(t.files.empty)).toBeVisible();
  await button(page, t.files.newFolder).click();
  await page.getByRole('textbox', { name: t.files.name }).fill('Trip');
  await page.keyboard.press('Enter');
  const url = await createLink(page, async () => {});
  await server.cli('backup', 'add', 'vault', '--folder', '/mnt/vault', '-o', 'json');
  await server.cli('backup', 'now');
  await server.cli('link', 'revoke', (await server.cli('link', 'list')).match(/link-\w+/)?.[0] ?? '');
  await server.cli('backup', 'restore', 'home');

  const visitor = await (await newDevice(browser, server.url)).newPage();
  await visitor.goto(url);
  await expect(heading(visitor)).toHaveText('This link is disabled');

  const texts = t.restores.checklist;
  await page.goto('/');
  await page.getByRole('link', { name: texts.open }).click();
  const link = page.getByRole('checkbox', { name: 'ben/Trip' });
  await expect(link).not.toBeChecked();
  await expectAccessible(page);
  await link.check();
  await button(page, texts.enable).click();
  await page.getByRole('dialog').getByRole('button', { name: texts.enable }).click();
  await expect(page.getByText(texts.empty)).toBeVisible();
  await visitor.reload();
  await expect(heading(visitor)).toHaveText('Trip');
  await visitor.context().close();
});

test('an upload resumes, and a HEIC photo has a preview', { tag: '@long' }, async ({ browser, ownHome, newUser }) => {
  const { server } = await ownHome();
  await newUser(server, 'ben');
  await expect(() => server.cli('files', 'create', 'ben/Trip', '--folder')).toPass();
  const link = async (...flags: string[]) => {
    const { url } = JSON.parse(await server.cli('link', 'create', 'ben/Trip', '--user', 'ben', '-o', 'json', ...flags));
    return `${server.url}/link${new URL(url).hash}`;
  };
  const visitor = await (await newDevice(browser, server.url)).newPage();
  const folder = test.info().outputPath();
  const [video, photo] = [join(folder, 'video.bin'), join(folder, 'photo.heic')];
  const content = Buffer.alloc(5000, 'abcdefg');
  writeFileSync(video, content);
  writeFileSync(photo, '\0\0\0\x0cftypheic');

  // The connection breaks after 1,000 bytes, and the visitor then reloads the page.
  const offsets: string[] = [];
  let isBroken = true;
  await visitor.route(/upload\?name=video/, async (route) => {
    if (isBroken && offsets.length > 0) return route.abort();
    if (route.request().method() !== 'PUT') return route.continue();
    offsets.push(new URL(route.request().url()).searchParams.get('offset') ?? '');
    if (!isBroken) return route.continue();
    await route.fetch({ postData: content.subarray(0, 1000) });
    return route.abort();
  });
  await visitor.goto(await link('--upload'));
  await visitor.locator('input[type=file]').setInputFiles(video);
  await expect(visitor.getByText('Connection lost.')).toBeVisible();
  visitor.once('dialog', (dialog) => void dialog.accept());
  await visitor.reload();
  isBroken = false;
  await visitor.locator('input[type=file]').setInputFiles([video, photo]);
  await expect(visitor.getByRole('status')).toHaveText('2 of 2 uploaded.');
  expect(offsets).toEqual(['0', '1000']);

  await visitor.goto(await link());
  const started = visitor.waitForEvent('download');
  await visitor.getByRole('link', { name: 'video.bin' }).click();
  expect(readFileSync(await (await started).path()).equals(content)).toBe(true);
  await visitor.getByRole('button', { name: 'photo.heic' }).click();
  await expect(visitor.getByRole('dialog').getByRole('img')).toHaveJSProperty('naturalWidth', 8);
  await visitor.context().close();
});

test('an unplayable video points to Download', { tag: '@long' }, async ({ browser, ownHome, newUser }) => {
  const { server } = await ownHome();
  await newUser(server, 'ben');
  const clip = test.info().outputPath('clip.mp4');
  writeFileSync(clip, 'no browser can play this');
  await expect(() => server.cli('files', 'upload', clip, 'ben/Trip')).toPass();
  const { url } = JSON.parse(await server.cli('link', 'create', 'ben/Trip/clip.mp4', '--user', 'ben', '-o', 'json'));
  const visitor = await (await newDevice(browser, server.url)).newPage();
  await visitor.goto(`${server.url}/link${new URL(url).hash}`);
  await expect(visitor.getByText('Your browser can’t play this video.')).toBeVisible();
  await expect(visitor.getByRole('link', { name: 'Download' })).toBeVisible();
  await visitor.context().close();
});

test('making links public leads to the domain setup', async ({ page }) => {
  await page.goto('/links');
  await button(page, t.exposure.expose).click();
  await page.getByRole('link', { name: t.exposure.addDomain }).click();
  await expect(button(page, t.domain.add)).toBeFocused();
});
