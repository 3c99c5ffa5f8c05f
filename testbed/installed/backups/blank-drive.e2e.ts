/** From a blank drive to the first backup in one sheet, and a member who gets a file back from it. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { expect, heading, test } from '../../../ui-api/dashboard/e2e/browser';
import { DASHBOARD, eventually, LETTER, passwordOf, smbclient } from '../../../ui-api/dashboard/e2e/household';
import type { Page } from '../../../ui-api/dashboard/e2e/playwright';
import { HAS_REAL_MACHINE } from '../../../ui-api/dashboard/e2e/real-machine';
import { run } from '../../../ui-api/dashboard/e2e/server';
import { expectStatus, type Home, installHome, timed, withBoxes } from '../support/home';

const MAX_CLICKS = 8;
const APPROVAL = passwordOf('anna');
const SLOW = { timeout: 180_000 };
const UUID = /[\da-f]{8}-[\da-f]{4}-/;

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 15 * 60_000 });

const button = (page: Page, name: string | RegExp) =>
  page.getByRole('dialog').getByRole('button', { name, exact: true });
const driveOption = (page: Page, device: string) => page.getByRole('radio', { name: `(${device})` });
const shoot = (page: Page, name: string) =>
  page.screenshot({ path: test.info().outputPath(`${name}.png`), animations: 'disabled' });

test('a blank drive gets the first backup', { tag: ['@real', '@box', '@long'] }, async ({ launchOptions }) => {
  const directory = mkdtempSync(join(tmpdir(), 'hearth-drives-'));
  const files = ['first', 'second', 'third'].map((name) => join(directory, name));
  try {
    await run('truncate', ['--size', '1G', ...files]);
    await withBoxes(
      launchOptions,
      files.flatMap((file) => ['--disk', file]),
      async (boxes) => {
        const find = (file: string) => run('losetup', ['-n', '-O', 'NAME', '-j', file]);
        const [first = '', second = '', third = ''] = await Promise.all(files.map(find));
        const home = await installHome(boxes);
        await timed('from the blank drive to the first backup', () => setUpInOneSheet(home, first));
        await timed('Ben gets his letter back', () => restoreLetter(home));
        await timed('a wrong password, a restart and a cancellation', () => interruptAndCancel(home, second));
        await timed('the same with the command', () => addWithCommand(home, second));
        await timed('a drive becomes a disk in one sheet', () => eraseForData(home, third));
      },
    );
  } finally {
    rmSync(directory, { recursive: true });
  }
});

async function setUpInOneSheet({ anna, server }: Home, device: string): Promise<void> {
  const sheet = anna.getByRole('dialog');
  const counts = { clicks: 0, passwords: 0 };
  // The page counts, so that no step can be left out. Text goes only where the focus is.
  await anna.exposeFunction('countClick', () => counts.clicks++);
  await anna.addInitScript("addEventListener('pointerdown', () => countClick(), true)");
  anna.on('request', (request) => {
    if (request.postData()?.includes(APPROVAL)) counts.passwords++;
  });
  await anna.goto(DASHBOARD);
  await anna.getByRole('main').getByRole('link', { name: 'Set up backups' }).first().click();
  await driveOption(anna, device).click();
  await expect(anna.getByLabel('Admin password')).toBeFocused();
  await anna.keyboard.type(APPROVAL);
  await shoot(anna, 'confirmation');
  await button(anna, 'Erase and use for backups').click();
  await expect(sheet).toContainText('Print this key', SLOW);
  await shoot(anna, 'key');
  const key = (await sheet.getByRole('code').textContent()) ?? '';
  await button(anna, 'I have saved it').click();
  await expect(anna.getByLabel('Last two groups of the key')).toBeFocused();
  await anna.keyboard.type(key.split('-').slice(-2).join('-'));
  await button(anna, 'Confirm the key').click();
  await expect(sheet).toContainText('The first backup is complete', SLOW);
  await shoot(anna, 'first backup');
  await button(anna, 'Finish later').click();
  await expect(sheet).toBeHidden();
  console.log(`    ${counts.clicks} clicks, ${counts.passwords} password`);
  expect(counts.clicks).toBeGreaterThan(0);
  expect(counts.clicks).toBeLessThanOrEqual(MAX_CLICKS);
  expect(counts.passwords).toBe(1);
  expect(await server.run('hearth backup show latest')).toContain('folder/ben/files');
  expect(JSON.parse(await server.run('hearth get disks -o json')).items).toEqual([]);
}

async function restoreLetter({ ben, laptop, server }: Home): Promise<void> {
  const inShare = (commands: string) => laptop.run(`${smbclient('ben', 'ben')} -c '${commands}'`);
  await laptop.run('echo scrambled >scrambled');
  await inShare('put scrambled letter.txt');
  await ben.goto(`${DASHBOARD}/files/ben`);
  await ben.getByRole('checkbox', { name: 'Select letter.txt' }).check();
  await ben.getByRole('button', { name: 'Earlier versions' }).last().click();
  await button(ben, /^Restore /).click(SLOW);
  await expect(ben.getByRole('dialog')).toContainText('“letter.txt” is back', SLOW);
  await shoot(ben, 'earlier versions');
  expect(await inShare('get letter.txt -')).toContain(LETTER);
  const kept = (await inShare('ls')).match(/letter\.before-restore\S+/)?.[0];
  expect(await inShare(`get ${kept} -`)).toContain('scrambled');

  await inShare('del letter.txt');
  expect(await server.run('hearth files versions ben --show latest')).toContain('letter.txt  (deleted since)');
  await server.run('hearth files versions ben --restore latest');
  expect(await inShare('get letter.txt -')).toContain(LETTER);
}

async function interruptAndCancel({ anna, server }: Home, device: string): Promise<void> {
  const sheet = anna.getByRole('dialog');
  await anna.goto(`${DASHBOARD}/backups?add=true`);
  await driveOption(anna, device).click();
  await anna.getByLabel('Admin password').fill('a wrong guess');
  await button(anna, 'Erase and use for backups').click();
  await expect(sheet.getByRole('alert')).toContainText('not the approval password', SLOW);
  await expect(sheet).toContainText(`(${device}) is erased`);
  await expect(sheet).not.toContainText(UUID);
  await shoot(anna, 'wrong password');
  await server.run('docker restart hearth-server; systemctl restart hearth-agent');
  await expectStatus(server, 'erasure/backups-usb-2', 'NeedsYou ApprovalRequired');
  await anna.goto(`${DASHBOARD}/backups`);
  await anna.getByRole('link', { name: 'Continue the set-up' }).click(SLOW);
  await expect(anna.getByLabel('Admin password')).toBeVisible(SLOW);
  await button(anna, 'Cancel and choose again').click();
  await expect(driveOption(anna, device)).toBeVisible();
  await eventually(async () => expect(await server.run('hearth get erasures')).not.toContain('usb-2'));
  expect(await server.run(`wipefs --no-act ${device}`)).toBe('');
}

async function addWithCommand({ server }: Home, device: string): Promise<void> {
  const add = (...answers: string[]) =>
    server.run(`printf '%s\\n' '${answers.join("' '")}' | hearth backup add spare --erase ${device}`);
  await expect(add(basename(device), 'a wrong guess')).rejects.toThrow('run the same command again');
  expect(await add(APPROVAL)).toMatch(/^\w{4}(-\w{4})+$/m);
  await server.run('hearth backup now --target spare');
}

async function eraseForData({ anna }: Home, device: string): Promise<void> {
  await anna.goto(`${DASHBOARD}/disks`);
  const row = anna.getByRole('listitem').filter({ hasText: `(${device})` });
  await row.getByRole('button', { name: 'Erase and use' }).click();
  await anna.getByLabel('Name of the disk').fill('Photo Disk');
  await anna.getByLabel('Admin password').fill('a wrong guess');
  await button(anna, 'Erase').click();
  await expect(anna.getByRole('dialog').getByText(/not the approval password/)).toHaveCount(1, SLOW);
  await expect(anna.getByRole('dialog')).not.toContainText(UUID);
  await expect(heading(anna)).toHaveText('A new disk is not ready yet.');
  await anna.getByLabel('Admin password').fill(APPROVAL);
  await button(anna, 'Approve').click();
  await expect(heading(anna)).toHaveText('Your server has one more disk.', SLOW);
  await expect(anna.getByRole('heading', { name: 'photo-disk', exact: true })).toBeVisible();
}
