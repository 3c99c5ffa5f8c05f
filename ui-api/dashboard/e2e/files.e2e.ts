/** Files: browsing, uploads, changes and previews. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { expectAccessible, expectToFit } from './accessibility';
import { expect, heading, PHONE, test } from './browser';
import { webApp } from './server';
import { startingWith, t } from './texts';

const PICTURE = readFileSync(join(import.meta.dirname, '../public/icon-192.png'));
const file = (name: string, content: string | Buffer) => ({
  name,
  mimeType: 'application/octet-stream',
  buffer: Buffer.from(content),
});
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const link = (page: Page, name: string) => page.getByRole('main').getByRole('link', { name, exact: true });
const select = (page: Page, name: string) =>
  page.getByRole('checkbox', { name: t.files.select(name), exact: true }).check();
const uploads = (page: Page) => page.getByRole('region', { name: t.files.uploads.title });

async function upload(page: Page, files: string | ReturnType<typeof file>[]): Promise<void> {
  const chooser = page.waitForEvent('filechooser');
  await button(page, typeof files === 'string' ? t.files.uploadFolder : t.files.uploadFiles).click();
  await (await chooser).setFiles(files);
}

async function download(page: Page): Promise<Buffer> {
  const started = page.waitForEvent('download');
  await link(page, t.files.download).click();
  return readFileSync(await (await started).path());
}

async function openOwnFolder(page: Page): Promise<void> {
  await page.goto('/files');
  await page.getByRole('link', { name: /’s files/ }).click();
  await expect(page.getByText(t.files.empty)).toBeVisible();
}

test('an admin opens a folder, fills it and tidies it', { tag: '@sample' }, async ({ ownHome, newUser }) => {
  const page = await newUser((await ownHome()).server, 'anna', 'Admin');
  await link(page, t.home.files.action).click();
  await button(page, t.shares.names.photos).click();
  await expect(page.getByText(t.files.empty)).toBeVisible();
  await page.getByLabel(t.files.sort).selectOption('name');
  await upload(page, [file('beach.png', PICTURE), file('notes.txt', '<b>Sun</b>'), file('void.txt', '')]);
  await expect(uploads(page)).toContainText(t.files.uploads.finished(3, 3));
  await button(page, 'beach.png').click();
  await expect(page.getByRole('img', { name: 'beach.png' })).toHaveJSProperty('naturalWidth', 192);
  await page.keyboard.press('ArrowRight');
  await expect(page.getByRole('dialog')).toContainText('<b>Sun</b>');
  await page.keyboard.press('Escape');

  await button(page, t.files.newFolder).click();
  await page.getByRole('textbox', { name: t.files.name }).fill('1.50');
  await page.keyboard.press('Enter');
  await expect(link(page, '1.50')).toBeVisible();
  await select(page, 'notes.txt');
  await button(page, t.files.move).click();
  await button(page, '1.50').click();
  await button(page, t.files.here.move).click();
  await expect(page.getByText(t.files.done.move(1))).toBeVisible();
  await select(page, 'beach.png');
  await button(page, t.files.delete).click();
  await expect(button(page, 'beach.png')).toBeHidden();
  await button(page, t.files.undo).click();
  await select(page, 'beach.png');
  expect(await download(page)).toEqual(PICTURE);
  await page.setViewportSize(PHONE);
  await expectAccessible(page);
  await expectToFit(page);

  await page.getByRole('searchbox').fill('note');
  await expect(button(page, 'notes.txt')).toBeVisible();
  await link(page, '1.50').click();
  await expect(heading(page)).toHaveText('1.50');

  await page.goto('/');
  await link(page, t.shares.names.photos).click();
  await button(page, 'beach.png').click();
  for (const name of [t.files.previous, t.files.next]) await expect(button(page, name)).toBeInViewport({ ratio: 0.99 });
});

test('the viewer zooms, swipes, deletes, and closes with Back', async ({ ownHome, newUser }) => {
  const page = await newUser((await ownHome()).server, 'ben');
  const viewer = page.getByRole('dialog');
  const picture = (name: string) => viewer.getByRole('img', { name });
  const width = async (name: string) => (await picture(name).boundingBox())?.width;
  await openOwnFolder(page);
  await upload(page, [file('a.png', PICTURE), file('b.png', PICTURE), file('c.png', 'no picture')]);
  await expect(uploads(page)).toContainText(t.files.uploads.finished(3, 3));
  await button(page, 'a.png').click();
  await expect.poll(() => width('a.png')).toBe(192);
  await expectAccessible(page);
  await picture('a.png').hover();
  await page.mouse.wheel(0, -200);
  await expect.poll(() => width('a.png')).toBe(384);
  await button(page, t.files.viewer.zoomOut).click();
  await expect.poll(() => width('a.png')).toBe(192);

  await page.mouse.move(1000, 300);
  await page.mouse.down();
  await page.mouse.move(200, 300, { steps: 8 });
  await page.mouse.up();
  await expect(viewer).toHaveAccessibleName('b.png');
  await page.keyboard.press('Delete');
  await expect(viewer).toHaveAccessibleName('c.png');
  await expect(viewer).toContainText(t.files.noPreview);
  await viewer.getByRole('button', { name: t.files.undo }).click();
  await expect(viewer).toHaveAccessibleName('b.png');
  await page.goBack();
  await expect(viewer).toBeHidden();
  await expect(button(page, 'b.png')).toBeFocused();
});

test('files are tidied by menu, dragging and keys', { tag: '@long' }, async ({ ownHome, newUser }) => {
  const page = await newUser((await ownHome()).server, 'ben');
  const { keyboard } = page;
  const rows = page.getByRole('list', { name: t.files.title }).getByRole('listitem');
  const name = async (text: string) => {
    await page.getByRole('textbox', { name: t.files.name }).fill(text);
    await keyboard.press('Enter');
    await expect(page.getByRole('dialog')).toBeHidden();
  };
  await openOwnFolder(page);
  await upload(page, [file('a.txt', 'a'), file('b.txt', 'b'), file('c.txt', 'c')]);
  await expect(uploads(page)).toContainText(t.files.uploads.finished(3, 3));
  await uploads(page).getByRole('button', { name: t.shell.close }).click();
  await button(page, t.files.newFolder).click();
  await name('Trip');

  await button(page, 'c.txt').click({ button: 'right' });
  await expect(page.getByRole('menuitem', { name: t.files.sendLink })).toBeVisible();
  await expectAccessible(page);
  await page.getByRole('menuitem', { name: t.files.rename }).click();
  await name('d.txt');
  await button(page, 'd.txt').dragTo(link(page, 'Trip'));
  await expect(rows).toHaveText([/^Trip/, /^a\.txt/, /^b\.txt/]);
  await button(page, t.files.undo).click();
  await expect(page.getByText(t.files.done.moveBack(1))).toBeVisible();

  await link(page, 'Trip').focus();
  for (const key of ['ArrowDown', 'Shift+ArrowDown']) await keyboard.press(key);
  await expect(page.getByText(t.files.selected(2, 4))).toBeVisible();
  for (const key of ['ControlOrMeta+x', 'Home', 'Enter']) await keyboard.press(key);
  await expect(page.getByText(t.files.empty)).toBeVisible();
  await keyboard.press('ControlOrMeta+v');
  await expect(page.getByText(t.files.done.move(2))).toBeVisible();
  await button(page, 'b.txt').dragTo(page.getByRole('link', { name: /’s files/ }));
  await expect(page.getByText(t.files.done.move(1))).toBeVisible();
  await keyboard.press('Backspace');
  await expect(rows).toHaveText([/^Trip/, /^b\.txt/, /^d\.txt/]);
  await button(page, 'd.txt').press('Delete');
  await expect(rows).toHaveText([/^Trip/, /^b\.txt/]);
});

test('the viewer goes on across the pages of a folder', { tag: '@long' }, async ({ ownHome, newUser }) => {
  const { server } = await ownHome();
  const page = await newUser(server, 'ben');
  const viewer = page.getByRole('dialog');
  await openOwnFolder(page);
  await upload(
    page,
    Array.from({ length: 110 }, (_, index) => file(`${100 + index}.txt`, 'x')),
  );
  await expect(uploads(page)).toContainText(t.files.uploads.finished(110, 110));
  await page.goto('/files/ben?open=/199.txt');
  await expect(button(page, t.files.next)).toBeEnabled();
  await page.keyboard.press('ArrowRight');
  await expect(viewer).toHaveAccessibleName('200.txt');
  await page.goto('/files/ben?open=/209.txt');
  await expect(viewer.getByRole('link', { name: t.files.download })).toHaveAttribute('download', '209.txt');
  await page.goto('/files/ben?open=/absent.txt');
  await expect(viewer).toContainText(t.files.problems.NotFound);
  await page.keyboard.press('Escape');
  await expect(page).toHaveURL(/\/files\/ben$/);
});

test('a folder names the missing programs', { tag: '@long' }, async ({ ownHome, newUser }) => {
  const { server } = await ownHome();
  const advice = { Admin: 'sudo apt install ffmpeg', Member: 'Ask an admin to install ffmpeg.' };
  for (const role of ['Admin', 'Member'] as const) {
    const page = await newUser(server, role === 'Admin' ? 'anna' : 'ben', role);
    const json = { items: [], total: 0, skipped: 0, missingPrograms: ['ffmpeg'] };
    await page.route(/\/entries\?/, (route) => route.fulfill({ json }));
    await openOwnFolder(page);
    await expect(page.getByRole('note')).toContainText(advice[role]);
  }
});

test('uploads resume, and ask once about taken names', { tag: '@long' }, async ({ ownHome, newUser }) => {
  const page = await newUser((await ownHome()).server, 'ben');
  await openOwnFolder(page);
  const film = Buffer.from(Uint32Array.from({ length: 2 ** 20 }, (_, index) => index).buffer);
  const offsets: (string | null)[] = [];
  await page.route(/upload\?path=film.*offset=/, (route) => {
    offsets.push(new URL(route.request().url()).searchParams.get('offset'));
    if (offsets.length === 1) return route.fulfill({ status: 413 });
    return offsets.length === 3 ? route.abort() : route.continue();
  });
  await upload(page, [file('film.bin', film), file('x'.repeat(300), 'long'), file('a.txt', 'a'), file('b.txt', 'b')]);
  await expect(uploads(page)).toContainText(t.files.uploads.finished(3, 4));
  await expect(uploads(page)).toContainText(t.files.problems.BadRequest);
  expect(offsets.slice(0, 4)).toEqual(['0', '0', '1048576', '1048576']);
  await uploads(page).getByRole('button', { name: t.shell.close }).click();
  await select(page, 'film.bin');
  expect((await download(page)).equals(film)).toBe(true);

  await upload(page, [file('a.txt', 'new a'), file('b.txt', 'new b')]);
  await page.getByRole('checkbox', { name: t.files.uploads.forAll }).check();
  await expectAccessible(page);
  await button(page, t.files.choices.KeepBoth).click();
  await expect(button(page, 'a (2).txt')).toBeVisible();
  await expect(button(page, 'b (2).txt')).toBeVisible();

  const dataTransfer = await page.evaluateHandle(() => {
    const data = new DataTransfer();
    data.items.add(new File(['dropped'], 'dropped.txt'));
    return data;
  });
  await page.getByRole('main').dispatchEvent('drop', { dataTransfer });
  await expect(button(page, 'dropped.txt')).toBeVisible();
});

test('a folder is uploaded, paged, copied and deleted', { tag: '@long' }, async ({ ownHome, newUser }) => {
  const { server } = await ownHome();
  const page = await newUser(server, 'ben');
  const trip = join(server.dataDir, 'Trip');
  mkdirSync(trip);
  for (let number = 100; number < 220; number++) writeFileSync(join(trip, `${number}.txt`), 'x');
  await openOwnFolder(page);
  await upload(page, trip);
  await expect(uploads(page)).toContainText(t.files.uploads.finished(120, 120));
  await select(page, 'Trip');
  expect((await download(page)).toString('latin1')).toContain('219.txt');
  await button(page, t.files.copy).click();
  await button(page, t.files.here.copy).click();
  await select(page, 'Trip (2)');
  await button(page, t.files.rename).click();
  await page.getByRole('textbox', { name: t.files.name }).fill('Spare');
  await page.keyboard.press('Enter');
  await link(page, 'Spare').click();
  const rows = page.getByRole('list', { name: t.files.title }).getByRole('listitem');
  await expect(rows).toHaveCount(100);
  await rows.last().scrollIntoViewIfNeeded();
  await expect(rows).toHaveCount(120);
  await page.goBack();

  await select(page, 'Spare');
  await select(page, 'Trip');
  await button(page, t.files.delete).click();
  await expect(button(page, t.files.undo)).toBeVisible();
  await link(page, t.files.trash).click();
  await select(page, 'Trip');
  await button(page, t.files.restore).click();
  await expect(rows).toHaveCount(1);
  await button(page, t.files.emptyTrash).click();
  await page.getByRole('dialog').getByRole('button', { name: t.files.emptyTrash }).click();
  await expect(page.getByText(t.files.trashEmpty)).toBeVisible();
  await page.goBack();
  await expect(rows).toHaveText([/^Trip/]);
});

test('a dropped folder keeps its nested and empty folders', { tag: '@long' }, async ({ ownHome, newUser }) => {
  const { server } = await ownHome();
  const page = await newUser(server, 'ben');
  const trip = join(server.dataDir, 'Trip');
  for (const folder of ['Days/Monday', 'Days/Empty']) mkdirSync(join(trip, folder), { recursive: true });
  writeFileSync(join(trip, 'plan.txt'), 'Swim');
  writeFileSync(join(trip, 'Days/Monday/beach.png'), PICTURE);
  await openOwnFolder(page);
  // A script cannot put a folder into a DataTransfer.
  const tools = await page.context().newCDPSession(page);
  const data = { items: [], files: [trip], dragOperationsMask: 1 };
  for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
    await tools.send('Input.dispatchDragEvent', { type, x: 700, y: 400, data });
  await expect(uploads(page)).toContainText(t.files.uploads.finished(3, 3));

  await link(page, 'Trip').click();
  await expect(button(page, 'plan.txt')).toBeVisible();
  await link(page, 'Days').click();
  await link(page, 'Empty').click();
  await expect(page.getByText(t.files.empty)).toBeVisible();
  await page.goBack();
  await link(page, 'Monday').click();
  await select(page, 'beach.png');
  expect(await download(page)).toEqual(PICTURE);
});

test('a member gives their app their own folder', { tag: '@long' }, async ({ ownHome, newUser }) => {
  const { server } = await ownHome();
  const page = await newUser(server, 'ben');
  await server.cli('wait', 'user/ben');
  await server.apply(webApp('notes').replace('household', 'ben'));
  await page.goto('/apps/ben/notes/configuration');
  await page.getByRole('combobox', { name: t.files.ownFolder.label }).selectOption(t.files.ownFolder.read);
  await page.getByRole('button', { name: startingWith(t.files.editor.save) }).click();
  await expect.poll(() => server.cli('get', 'app/notes', '-n', 'ben', '-o', 'yaml')).toContain('path: /mnt/files');
});

test('a member gets a deleted file back from a backup', async ({ ownHome, newUser }) => {
  const { server } = await ownHome();
  const page = await newUser(server, 'ben', 'Member');
  const sheet = page.getByRole('dialog');
  await openOwnFolder(page);
  await upload(page, [file('notes.txt', 'Sun')]);
  await page.setViewportSize(PHONE);
  await expect(uploads(page)).toContainText(t.files.uploads.finished(1, 1));
  await server.cli('backup', 'add', 'usb', '--folder', '/mnt/usb/hearth');
  await server.cli('backup', 'now');
  await server.cli('files', 'delete', 'ben/notes.txt');
  await page.reload();
  await page.locator('.files-head').getByRole('button').click();
  await page.getByRole('menuitem', { name: t.files.earlierVersions }).click();
  await sheet
    .getByRole('button', { name: /^Open / })
    .first()
    .click();
  await expect(sheet.getByRole('listitem')).toContainText(t.versions.deleted);
  await expectToFit(page);
  await expectAccessible(page);
  await button(page, `${t.files.restore} notes.txt`).click();
  await expect(sheet).toContainText(t.versions.restored(t.files.quoted('notes.txt')));
  await page.keyboard.press('Escape');
  await expect(button(page, 'notes.txt')).toBeVisible();
});

test('a nearly full disk asks before a file is lost', { tag: '@long' }, async ({ ownHome, newUser }) => {
  const page = await newUser((await ownHome()).server, 'ben');
  await openOwnFolder(page);
  await upload(page, [file('a.txt', 'old')]);
  await expect(button(page, 'a.txt')).toBeVisible();
  const json = { kind: 'Status', code: 507, reason: 'RecycleBinFull', message: 'the disk is nearly full' };
  await page.route(/\/delete$|ifExists=Replace/, (route) => {
    const isConfirmed = /permanently(=|":)true/.test(route.request().url() + route.request().postData());
    return isConfirmed ? route.continue() : route.fulfill({ status: 507, json });
  });

  await upload(page, [file('a.txt', 'newer')]);
  await button(page, t.files.choices.Replace).click();
  await expect(uploads(page)).toContainText(t.files.problems.RecycleBinFull);
  await button(page, t.files.choices.ReplacePermanently).click();
  await expect(uploads(page)).toContainText(t.files.uploads.finished(1, 1));
  await uploads(page).getByRole('button', { name: t.shell.close }).click();

  await select(page, 'a.txt');
  await button(page, t.files.delete).click();
  await expect(page.getByRole('dialog')).toContainText(t.files.problems.RecycleBinFull);
  await page.getByRole('dialog').getByRole('button', { name: t.files.erase }).click();
  await expect(page.getByText(t.files.done.erase(1))).toBeVisible();

  const purged = { files: 3, bytes: 9000, lastAt: 1_700_000_000 };
  await page.route(/entries\?.*trash/, (route) => route.fulfill({ json: { items: [], total: 0, skipped: 0, purged } }));
  await link(page, t.files.trash).click();
  await expect(page.getByRole('note')).toContainText(t.files.items(3));
});
