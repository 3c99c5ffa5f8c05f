/** What users do with a real server from their laptop, which finds it by mDNS. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Browser, chromium, type LaunchOptions, type Page } from '@playwright/test';
import { expect, newDevice, tile } from './browser';
import type { Computer } from './host';
import { WEB_IMAGE } from './real-machine';
import { t } from './texts';

export interface Client {
  laptop: Computer;
  /** Runs on the laptop. */
  browser: Browser;
  /** The dashboard's texts, if the server runs an earlier release. */
  texts?: typeof t;
}

export const DASHBOARD = 'http://hearth.local';
export const DIARY = 'http://diary.local/';
export const LETTER = 'Dear diary';

export const passwordOf = (name: string) => `süßes Geheimnis of ${name.toLowerCase()}`;
export const smbclient = (name: string, share: string) =>
  `smbclient //hearth.local/${share} -U '${name}%${passwordOf(name)}'`;
export const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();
export const passwordField = (page: Page) => page.getByLabel(t.signIn.password, { exact: true });
const navigation = (page: Page) => page.getByRole('navigation', { name: t.shell.navigation });

/** Repeats the attempt until it succeeds, and ever less often, since attempts take the processor from the server. */
export const eventually = (attempt: () => Promise<unknown>) =>
  expect(attempt).toPass({ intervals: [100, 200, 500, 500, 1000], timeout: 90_000 });

/** `enter` is a command that runs a program on the laptop. */
export function startBrowser(
  enter: string,
  directory: string,
  { executablePath, args }: LaunchOptions,
): Promise<Browser> {
  const launcher = join(directory, 'browser');
  const script = `#!/bin/sh\nexec ${enter} '${executablePath}' "$@"\n`;
  writeFileSync(launcher, script, { mode: 0o755 });
  return chromium.launch({
    executablePath: launcher,
    args: args?.filter((flag) => !flag.startsWith('--host-resolver-rules')),
  });
}

/** Opens the address in a browser profile of its own. */
export async function open({ browser }: Client, url: string): Promise<Page> {
  const page = await (await newDevice(browser, url)).newPage();
  await page.goto(url);
  return page;
}

export async function signIn(page: Page, name: string, texts = t): Promise<void> {
  await page.getByLabel(texts.signIn.name, { exact: true }).fill(name);
  await passwordField(page).fill(passwordOf(name));
  await press(page, texts.signIn.submit);
}

export async function setUp(client: Client, url: string, code: string): Promise<Page> {
  const { texts = t } = client;
  const page = await open(client, url);
  await page.getByLabel(texts.signIn.setup.code).fill(code);
  await page.getByLabel(texts.signIn.setup.displayName).fill('Anna');
  await passwordField(page).fill(passwordOf('anna'));
  await press(page, texts.signIn.setup.submit);
  await press(page, texts.signIn.recovery.saved);
  await expect(navigation(page)).toBeVisible();
  return page;
}

export async function invite(client: Client, admin: Page, name: string, folders: string[]): Promise<Page> {
  const { texts = t } = client;
  const sheet = admin.getByRole('dialog');
  await navigation(admin).getByRole('link', { name: texts.users.title }).click();
  await press(admin, texts.users.invite.title);
  await sheet.getByLabel(texts.users.columns.name, { exact: true }).fill(name);
  for (const folder of folders) await sheet.getByLabel(folder).check();
  await press(admin, texts.users.invite.action);
  const page = await open(client, (await sheet.getByText('#invite=').textContent()) ?? '');
  await press(admin, texts.users.invite.done);
  await passwordField(page).fill(passwordOf(name));
  await press(page, texts.signIn.invite.submit);
  await expect(navigation(page)).toBeVisible();
  return page;
}

export async function installDiary(ben: Page, texts = t): Promise<void> {
  const web = { image: `${WEB_IMAGE}:1`, expose: [8080], environment: { NAME: 'diary' }, volumes: ['./data:/data'] };
  await ben.getByRole('link', { name: texts.home.addApp }).click();
  await ben.getByLabel(texts.add.own.label).fill(JSON.stringify({ name: 'diary', services: { web } }));
  await press(ben, texts.add.own.next);
  await press(ben, texts.add.installNamed('Diary'));
  await expect(tile(ben, 'Diary', texts)).toContainText(texts.app.states.ready.short);
  // The last release, which one story starts with, holds no custom app.
  const confirm = ben.getByRole('button', { name: texts.access.setup.confirm });
  if (await confirm.isVisible()) {
    await confirm.click();
    await press(ben, texts.access.setup.yes);
    await expect(confirm).toBeHidden();
  }
}

export async function openDiary(client: Client): Promise<Page> {
  await expectSignInRequired(client.laptop);
  const page = await open(client, DIARY);
  await signIn(page, 'Ben', client.texts);
  await expect(page.getByText('Hello from diary')).toBeVisible();
  await expect(page).toHaveURL(DIARY);
  return page;
}

export function expectSignInRequired(laptop: Computer): Promise<void> {
  const request = `curl --no-progress-meter --include --max-time 2 --header 'Remote-User: ben' ${DIARY}`;
  return eventually(async () => expect(await laptop.run(request)).toContain('HTTP/1.1 401'));
}

export async function useShares({ laptop }: Client): Promise<void> {
  await laptop.run(`echo '${LETTER}' >letter.txt`);
  for (const share of ['ben', 'photos']) {
    await eventually(() => laptop.run(`${smbclient('ben', share)} -c 'put letter.txt'`));
    expect(await laptop.run(`${smbclient('ben', share)} -c 'get letter.txt -'`)).toContain(LETTER);
  }
}
