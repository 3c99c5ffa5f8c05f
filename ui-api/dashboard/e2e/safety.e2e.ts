/** A tick means that data comes back: what the screens show when it would not. */
import type { Page } from '@playwright/test';
import { expectAccessible, expectToFit } from './accessibility';
import { expect, heading, PHONE, test } from './browser';
import { type Server, webApp } from './server';
import { defined, startingWith, t } from './texts';

/** The file system on `/dev/sdb`, and the disk that only ever holds backups. */
const FILMS = { disk: { uuid: '9b2e61d4-30c7-4f58-a1e9-6d04c8b7f253' } };
const PORTABLE = { disk: { uuid: '3f1c9a52-7b0e-4d6a-9c41-58e2d07a6b13' } };
const NOTES = { manifests: webApp('notes'), ready: ['notes'] };
const LONG = { tag: '@long' };

const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();
const line = (page: Page) => page.getByRole('region', { name: t.backups.title });
const ticks = (page: Page) => page.getByRole('main').locator('.v.ready');
const row = (page: Page, text: string | RegExp) => page.getByRole('listitem').filter({ hasText: text });
const readSpec = async (server: Server) => JSON.parse(await server.cli('get', 'backuptarget/usb', '-o', 'json')).spec;

/** Returns when its first backup is complete. */
async function addTarget(server: Server, name: string, spec: object): Promise<void> {
  await server.apply(JSON.stringify({ apiVersion: 'hearth.dev/v1', kind: 'BackupTarget', metadata: { name }, spec }));
  await expect.poll(() => server.cli('get', `backuptarget/${name}`, '-o', 'yaml')).toContain('lastSuccess');
}

test('photos beside their only backup are not green, nor after that drive is pulled', async ({ ownHome }) => {
  const { page, server } = await ownHome();
  await server.cli('disk', 'add', 'safe', '/dev/sdb');
  await addTarget(server, 'usb', FILMS);
  await expect(line(page).locator('.ready')).toBeVisible();

  await page.goto('/disks');
  await expect(row(page, t.safety.disks.holds(''))).toContainText('safe');
  await expect(row(page, startingWith(t.shares.names.photos))).toContainText(t.safety.backedUp(t.shell.justNow));
  await press(page, t.storage.places.moveTitle(t.shares.names.photos));
  await expect(page.getByLabel(t.storage.places.to)).toHaveValue('');
  await page.getByLabel(t.storage.places.to).selectOption(t.safety.disks.withBackups('safe'));
  await expect(page.getByRole('alert')).toContainText('The only backup of this data');
  await expectAccessible(page);
  await press(page, t.safety.disks.moveAnyway);
  await expect(row(page, startingWith(t.shares.names.photos))).toContainText(t.safety.ratings.SameHardware);
  await server.cli('backup', 'now');
  await page.goto('/');
  await expect(line(page)).toContainText(
    `${t.safety.sentences.SameHardware} ${t.issues.affects(t.backups.items.folder(t.shares.names.photos))}`,
  );
  await expect(line(page).locator('.ready')).toHaveCount(0);

  await server.editMachine(({ storage, backups }) => {
    storage.drives['FAKE-7F2K'].device = null;
    backups.disks = [];
  });
  await expect(line(page)).toContainText(t.safety.sentences.Disconnected);
  await page.goto('/backups');
  await expect(heading(page)).toContainText(t.safety.sentences.Disconnected);
  await expect(row(page, startingWith(t.backups.items.folder(t.shares.names.photos)))).toContainText(
    t.safety.ratings.Disconnected,
  );
  await expect(ticks(page)).toHaveCount(0);
  await expectAccessible(page);
});

test('a tick names what is left out, and goes when the answer does', LONG, async ({ ownHome }) => {
  const { page, server } = await ownHome(NOTES);
  await addTarget(server, 'usb', { ...PORTABLE, exclude: ['folder/photos'] });
  await expect(line(page)).toContainText(
    `${t.backups.last(t.shell.justNow)} ${t.safety.pair(t.safety.ratings.Excluded, t.backups.items.folder(t.shares.names.photos))}.`,
  );
  await page.goto('/apps/household/notes');
  await expect(page.getByText(t.safety.backedUp(t.shell.justNow))).toBeVisible();
  await page.clock.install();
  await page.goto('/backups');
  await expect(heading(page)).toContainText('Last backup');
  await page.route('**/hearth/v1/safety', (route) => route.fulfill({ status: 503, body: 'the agent is away' }));
  await page.clock.fastForward(31_000);
  await expect(heading(page)).toContainText(t.safety.unknown);
  await expect(ticks(page)).toHaveCount(0);
  await page.unrouteAll();
  await expect(heading(page)).toContainText('Last backup');
  await server.kill();
  await expect(ticks(page)).toHaveCount(0);
});

test('a new app is not put beside the only backup by default', LONG, async ({ ownHome }) => {
  const { page, server } = await ownHome();
  await server.cli('disk', 'add', 'tank', '/dev/sdb');
  await addTarget(server, 'inside', { folder: '/srv/backups' });
  await row(page, defined(t.safety.checks['backup-drive']?.title))
    .getByRole('link', { name: t.backups.open })
    .click({ timeout: 150_000 });
  await expect(heading(page)).toContainText('on the same disk');
  await page.goto('/store');
  await press(page, t.add.installNamed('Navidrome'));
  const [disk, install] = [
    page.getByLabel(t.storage.places.forApp),
    page.getByRole('dialog').getByRole('button', { name: t.add.installNamed('Navidrome') }),
  ];
  await expect(disk).toHaveValue('');
  await expect(install).toBeDisabled();
  await disk.selectOption(t.safety.disks.withBackups(t.storage.ownDisk));
  await expect(page.getByRole('alert')).toContainText('The only backup');
  await disk.selectOption('tank');
  await expect(page.getByRole('alert')).toHaveCount(0);
  await expect(install).toBeEnabled();
});

test('changed files are looked at, and accepted on every target', LONG, async ({ ownHome }) => {
  const { page, server } = await ownHome();
  await addTarget(server, 'usb', PORTABLE);
  await addTarget(server, 'nas', { rest: { url: 'https://nas.example/family' } });
  const scramble = async (target: string) => {
    await server.editMachine(({ backups }) => backups.scrambled.push('folder/photos'));
    await server.cli('backup', 'now', '--target', target);
  };
  await scramble('usb');
  await scramble('nas');
  const issue = row(page, defined(t.reasons.FilesChanged?.title?.(t.shares.names.photos))).first();
  await expect(issue).toContainText('200 of 200 files');
  await issue.getByRole('link', { name: t.backups.open }).click();
  await page.setViewportSize(PHONE);
  const answer = (name: string) => page.getByRole('region', { name: 'usb' }).getByRole('button', { name }).click();
  await answer(t.safety.findings.look);
  await expect(
    page.getByRole('dialog', { name: t.backups.files.title(t.backups.items.folder(t.shares.names.photos)) }),
  ).toBeVisible();
  await page.keyboard.press('Escape');
  await answer(t.safety.findings.restore);
  await expect(
    page.getByRole('dialog', { name: t.backups.restore.title(t.backups.items.folder(t.shares.names.photos)) }),
  ).toBeVisible();
  await page.keyboard.press('Escape');
  await expectToFit(page);
  await expectAccessible(page);
  await answer(t.safety.findings.intended);
  await expect(row(page, '200 of 200 files')).toHaveCount(0);
  await expect(heading(page)).toContainText('Last backup');
  expect((await readSpec(server)).expectChanges).toBeUndefined();

  await scramble('usb');
  await answer(t.safety.findings.expected);
  await expect(row(page, '200 of 200 files')).toHaveCount(0);
  await answer(t.backups.target.settings);
  await expect(page.getByLabel(t.backups.settings.periods.daily)).toHaveValue('30');
  await page.getByLabel(t.safety.settings.limit).fill('2.5');
  await expectAccessible(page);
  await press(page, t.shell.save);
  await expect
    .poll(() => readSpec(server))
    .toMatchObject({ expectChanges: ['folder/photos'], uploadLimitKilobitsPerSecond: 2500 });
});

test('damage is named and repaired, and vanished backups are accepted', LONG, async ({ ownHome }) => {
  const { page, server } = await ownHome(NOTES);
  await addTarget(server, 'usb', PORTABLE);
  const editRepository = (change: object) =>
    server.editMachine(({ backups }) => Object.assign(Object.values(backups.repositories)[0] as object, change));
  await editRepository({ is_damaged: true });
  await expect(server.cli('backup', 'restore', 'app/notes', '--test')).rejects.toThrow('damaged');
  await row(page, defined(t.reasons.BackupDamaged?.title?.('usb')))
    .getByRole('link', { name: t.backups.open })
    .click();
  const damage = row(page, defined(t.reasons.BackupDamaged?.title?.('usb')));
  await expect(damage).toContainText('app/notes/note');
  await expect(ticks(page)).toHaveCount(0);
  await expectAccessible(page);
  await server.cli('set', 'backuptarget/usb', 'spec.appendOnly=true');
  await expect(damage).toContainText(t.safety.findings.cannotRepair);
  await server.cli('set', 'backuptarget/usb', 'spec.appendOnly=false');
  await press(page, t.safety.findings.repair);
  await expect(damage).toHaveCount(0);
  await expect(heading(page)).toContainText('Last backup');

  await editRepository({ items: [] });
  await press(page, t.backups.target.backUpNow);
  await expect(row(page, defined(t.reasons.BackupsVanished?.title?.('usb')))).toContainText(
    t.safety.findings.vanishedHint,
  );
  await press(page, t.safety.findings.accept);
  await expect(row(page, defined(t.reasons.BackupsVanished?.title?.('usb')))).toHaveCount(0);
});

test('a support bundle has the answer of its time', LONG, async ({ ownHome }) => {
  const { page, server } = await ownHome();
  await addTarget(server, 'inside', { folder: '/srv/backups' });
  await page.goto('/advanced/support');
  const [file] = await Promise.all([page.waitForEvent('download'), press(page, t.support.download)]);
  await page.locator('input[type=file]').setInputFiles(await file.path());
  await expect(page.getByRole('region', { name: t.support.title })).toBeVisible();
  await expect(line(page)).toContainText(t.safety.sentences.SameHardware);
});
