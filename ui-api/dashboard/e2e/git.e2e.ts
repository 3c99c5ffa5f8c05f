/** Settings > Git, with the simulated machine's repository. */
import { readFile } from 'node:fs/promises';
import { expect, heading, test } from './browser';
import { goTo } from './navigation';
import type { Server } from './server';
import { t } from './texts';

const texts = t.git;

const secret = (name: string, word: string) =>
  JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name }, stringData: { word } });

/** Replaces the files of the branch. The server restarts meanwhile, and polls at once. */
function push(server: Server, files: Record<string, string>): Promise<void> {
  const entries = Object.entries(files).map(([name, text]) => [
    name,
    { File: Buffer.from(text).toString('base64url') },
  ]);
  return server.editMachine((machine) => {
    machine.git.repositories['me/homelab'].main = Object.fromEntries(entries);
  });
}

test('a repository is connected, adopts objects, reports problems and is disconnected', async ({ ownHome }) => {
  const { page, server } = await ownHome();
  const source = page.getByRole('region', { name: 'homelab' });
  const press = (name: string) => source.getByRole('button', { name, exact: true }).click();
  const sheet = page.getByRole('dialog');
  await server.apply(secret('door', 'old'));

  await goTo(page, texts.title);
  await page.getByRole('button', { name: texts.connect }).click();
  await sheet.getByLabel(texts.form.url).fill('http://git.example/me/homelab.git');
  await sheet.getByRole('button', { name: texts.form.submit, exact: true }).click();
  await expect(sheet.getByRole('alert')).toContainText('HTTPS or SSH');
  await sheet.getByLabel(texts.form.url).fill('git@git.example:me/homelab.git');
  await sheet.getByText(texts.form.more).click();
  await sheet.getByLabel(texts.form.interval).clear();
  await sheet.getByRole('button', { name: texts.form.submit, exact: true }).click();
  await expect(sheet.locator('input[type=number]:invalid')).toBeFocused();
  await sheet.getByLabel(texts.form.interval).fill('300');
  await sheet.getByRole('button', { name: texts.form.submit, exact: true }).click();
  await expect(source.getByRole('status')).toHaveText(texts.inSync);
  await expect(source).toContainText('ssh-ed25519 ');

  await push(server, { 'door.yaml': secret('door', 'new') });
  await expect(source.getByRole('listitem')).toContainText(texts.adoption.differs, { timeout: 30_000 });
  await press(texts.adoption.adopt);
  await expect(source.getByRole('status')).toHaveText(texts.inSync);

  await push(server, { 'door.yaml': 'kind: Secret\nmetadata: [' });
  await expect(source.getByRole('list', { name: texts.problems })).toContainText('door.yaml:', { timeout: 30_000 });
  await expect(source).toContainText(texts.notApplied);

  await push(server, {});
  await expect(source.getByRole('heading', { name: texts.removal.title })).toBeVisible({ timeout: 30_000 });
  await press(texts.removal.keep);
  await expect(source).toContainText(texts.removal.kept);

  await press(texts.suspend);
  await press(texts.resume);
  await press(texts.sync);
  await expect(source.getByRole('status')).toHaveText(texts.inSync);
  await press(texts.disconnect);
  await sheet.getByRole('button', { name: texts.disconnect }).click();
  await expect(heading(page)).toHaveText(texts.none);
  expect(await server.cli('get', 'secret/door', '-o', 'name')).toContain('door');
});

test('the keys are exported, and an imported age key becomes the recipient', async ({ ownHome }) => {
  const { page, server } = await ownHome();
  const sheet = page.getByRole('dialog');
  const importFile = async (text: string) => {
    const file = { name: 'keys.txt', mimeType: 'text/plain', buffer: Buffer.from(text) };
    await sheet.getByLabel(t.gitKeys.file).setInputFiles(file);
    await sheet.getByRole('button', { name: t.gitKeys.importButton, exact: true }).click();
  };
  const recipient = async () => (await server.cli('git', 'keys', 'show')).trim();
  const first = await recipient();
  await goTo(page, texts.title);
  await expect(page.getByText(first)).toBeVisible();

  await page.getByRole('button', { name: t.gitKeys.export }).click();
  const download = page.waitForEvent('download');
  await sheet.getByRole('button', { name: t.gitKeys.download }).click();
  expect(await readFile(await (await download).path(), 'utf8')).toContain('AGE-SECRET-KEY-1');

  await page.getByRole('button', { name: t.gitKeys.import }).click();
  await importFile('not a key');
  await expect(sheet.getByRole('alert')).toContainText('no age key');
  await importFile('AGE-SECRET-KEY-1OWN');
  await expect(sheet).toBeHidden();
  expect(await recipient()).not.toBe(first);
  await expect(page.getByText(await recipient())).toBeVisible();
});
