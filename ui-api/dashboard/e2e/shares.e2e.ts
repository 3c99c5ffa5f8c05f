/** Folders and who may open them. */
import type { Page } from '@playwright/test';
import { expectAccessible, expectToFit } from './accessibility';
import { expect, heading, PHONE, test } from './browser';
import { goTo } from './navigation';
import type { Server } from './server';

const user = (name: string) =>
  `---\n{ apiVersion: hearth.dev/v1, kind: User, metadata: { name: ${name.toLowerCase()} }, spec: { displayName: ${name} } }\n`;

const right = (page: Page, person: string, name: string) =>
  page.getByRole('group', { name: `${person} may` }).getByRole('radio', { name });

/** Changes a share on the simulated machine. */
async function editByHand(server: Server, share: string, change: object): Promise<void> {
  await server.cli('wait', `share/${share}`);
  await server.editMachine(({ samba }) => Object.assign(samba.sections[share], change));
}

test('an admin adds a folder and shares it, and a member sees only their part', async ({ ownHome, newPerson }) => {
  const { page, server } = await ownHome({ manifests: user('Anna') });
  const ben = await newPerson(server, 'ben', 'Member');
  await page.goto('/shares');
  await page.getByRole('button', { name: 'Add a folder' }).click();
  await page.getByLabel('Name').fill('Family papers');
  await page.keyboard.press('Enter');
  await expect(heading(page)).toHaveText('Choose who may open Family papers.');
  await right(page, 'Anna', 'Change').click();
  await right(page, 'Ben', 'Read').click();
  await expect(heading(page)).toHaveText('2 people can open Family papers.');
  const bin = page.getByLabel('Keep deleted files in a recycle bin');
  await expect(bin).toBeChecked();
  await bin.click();
  await expect.poll(() => server.cli('get', 'share/family-papers', '-o', 'yaml')).toContain('recycleBin: false');
  await expect(bin).not.toBeChecked();
  await page.getByRole('button', { name: 'Windows' }).click();
  await expect(page.getByText('\\\\hearth.local\\family-papers')).toBeVisible();
  await page.setViewportSize(PHONE);
  await expectAccessible(page);
  await expectToFit(page);

  await ben.goto('/shares');
  await expect(ben.getByRole('rowheader').getByRole('link')).toHaveText(['Family papers', /Ben’s files/i]);
  await ben.getByRole('link', { name: 'Family papers' }).click();
  await expect(ben.getByText('Sign in as “ben”')).toBeVisible();
  await expect(ben.getByText('smb://192.168.1.5/family-papers')).toBeVisible();
  await expect(ben.getByRole('radio')).toHaveCount(0);
  await ben.goBack();
  await ben.getByRole('link', { name: 'Ben’s files' }).click();
  await right(ben, 'Anna', 'Read').click();
  await expect(heading(ben)).toContainText('2 people');
});

test('a share that was edited by hand is put back or kept', { tag: '@long' }, async ({ ownHome, newPerson }) => {
  const { page, server } = await ownHome({ manifests: user('Anna') });
  const ben = await newPerson(server, 'ben', 'Member');
  await server.cli('wait', 'user/anna');
  await server.cli('share', 'media', '--write', 'anna', '--read', 'ben');
  await editByHand(server, 'media', { admits_guests: true });
  await page.reload();
  await page.getByRole('button', { name: /^Media was changed outside/ }).click();
  await expect(page.getByRole('row', { name: /guest ok/ })).toBeVisible();
  await expect(page.getByRole('button', { name: /Keep/ })).toHaveCount(0);
  await page
    .getByRole('dialog')
    .getByRole('button', { name: /Put it back/ })
    .click();
  await expect(heading(page)).not.toContainText('need');

  await editByHand(server, 'media', { read: [], write: ['anna', 'ben'], connected: { anna: '2030-01-01T00:00:00Z' } });
  await page.goto('/shares');
  await expect(page.getByRole('row', { name: /^Media/ })).toContainText('changed outside');
  await page.getByRole('link', { name: 'Media', exact: true }).click();
  await expect(page.getByText('Connected now from 192.168.1.23')).toBeVisible();
  await page.getByRole('button', { name: /Keep/ }).click();
  await expect(right(page, 'Ben', 'Change')).toBeChecked();

  const connections = ben.waitForResponse('**/share-connections');
  await ben.goto('/shares');
  expect(await (await connections).json()).toEqual({ items: [] });
});

test('Time Machine gets a proposed limit, which an admin changes', { tag: '@long' }, async ({ ownHome }) => {
  const { page, server } = await ownHome({ manifests: user('Anna') });
  await server.cli('wait', 'user/anna');
  await server.cli('share', 'media', '--write', 'anna');
  await server.cli('wait', 'share/media');
  await page.goto('/shares');
  await page.getByRole('link', { name: 'Media', exact: true }).click();
  await page.getByRole('checkbox', { name: 'Let Macs back up here' }).click();
  const limit = page.getByLabel('Size limit for Time Machine');
  await expect(limit).toHaveValue(/^\d+$/);
  await expectAccessible(page);
  const saved = () => server.cli('get', 'share/media', '-o', 'yaml');
  await limit.fill('75');
  await page.getByRole('button', { name: 'Save the limit' }).click();
  await expect.poll(saved).toMatch(/timeMachineSize: \W?75G/);
  await expect(page.getByRole('button', { name: 'Save the limit' })).toHaveCount(0);
  await limit.fill('');
  await limit.press('Enter');
  await expect.poll(saved).not.toMatch(/^ {2}timeMachineSize:/m);
});

test('an existing directory is checked, and waits for its disk', { tag: '@long' }, async ({ ownHome }) => {
  const { page } = await ownHome();
  await goTo(page, 'Folders & sharing');
  await page.getByRole('button', { name: 'Add a folder' }).click();
  await page.getByLabel('Name').fill('Films');
  await page.getByLabel('The files are already on the server').check();
  await page.getByLabel('Where they are').fill('/etc');
  await page.keyboard.press('Enter');
  await expect(page.getByLabel('Where they are')).toHaveAccessibleDescription(/must not be in \/etc/);
  await page.getByLabel('Where they are').fill('/mnt/disk/films/');
  await page.keyboard.press('Enter');
  await expect(page.getByText('Waiting for its disk')).toBeVisible();
});
