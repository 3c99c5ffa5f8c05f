/** The main screens speak users' words, with the whole catalog installed. Logs, Advanced and YAML may be exact. */
import type { Locator, Page } from '@playwright/test';
import { expect, heading, test } from './browser';
import { webApp } from './server';
import { t } from './texts';

const MACHINE_TEXT = {
  // Neither a generated password, which stands alone, nor the end of a version.
  'a hash': /(?!^[\da-f]{18,}$)(?<!\d-)\b(?=[a-f]*\d)(?=\d*[a-f])[\da-f]{6,}\b/,
  'a place in a file': /\.ya?ml:\d+/,
  'the path of a field': /\b(spec|status|metadata|services)\.(?!db\b)[a-z]\w*|\w\[\d+\]/,
  'the name of a kind': /hearth\.dev|\b(MdnsName|Namespace|Revision|Secret|CatalogSource)s?\b|[a-z] Folders?\b/,
  'the name of an object': /(?<![\w-])(app|container|folder|share|user|household)\/[a-z]|\bhousehold-[a-z]|-secrets\b/,
  'the id of a permission': /\b(folder|port|device|capability):[a-zA-Z]/,
  'an internal word': /\b(uid|lineage|controllers?|\d+ objects)\b/,
  'a time in ISO format': /\d{4}-\d\d-\d\dT/,
  'a size as in a manifest': /\d\s?[KMGT]i\b/,
  'the name of an account': /\bZoe\b/,
  'a missing value': /\b(undefined|NaN|null)\b|\[object /,
};
const PAGES = [
  '/',
  '/files',
  '/store',
  '/updates',
  '/shares',
  '/shares/household/media',
  '/names',
  '/activity',
  '/account',
  '/remote',
  '/notifications',
];
const FOLDS = new RegExp([t.pages.health.allFine(2), t.home.steps.showAll(2)].join('|').replaceAll('2', '\\d+'));
const MACHINES = '/settings/machines';
const FOR_ADMINS = ['/people', '/people/zoe', '/backups', '/disks', '/usage', '/health', '/settings', '/files/zoe'];

async function expectPlainWords(part: Locator, place: string): Promise<void> {
  await expect(part.locator('[aria-busy=true]')).toHaveCount(0);
  const lines = (await part.innerText()).split('\n');
  const found = Object.entries(MACHINE_TEXT).flatMap(([what, pattern]) =>
    lines.filter((line) => pattern.test(line)).map((line) => `${what}: ${line}`),
  );
  expect.soft([...new Set(found)], place).toEqual([]);
}

async function visit(page: Page, path: string): Promise<void> {
  await page.goto(path);
  await expect(heading(page)).toBeVisible();
  await expect(page.locator('[aria-busy=true]')).toHaveCount(0);
  for (const folded of await page.getByText(FOLDS).all()) await folded.click();
  await expectPlainWords(page.locator('body'), path);
}

test('no main screen shows machine text', { tag: '@long' }, async ({ ownHome, newUser }) => {
  test.setTimeout(20 * 60_000);
  const { server } = await ownHome();
  const [page, member] = [await newUser(server, 'zoe', 'Admin'), await newUser(server, 'ben')];
  await server.cli('set', 'user/zoe', 'displayName=Grandma');
  const { items } = JSON.parse(await server.cli('get', 'packages', '-o', 'json'));
  const packages: { metadata: { name: string }; spec: { title: string } }[] = items;
  expect(packages.length).toBeGreaterThan(20);

  const sheet = page.getByRole('dialog');
  for (const { metadata, spec } of packages) {
    await page.goto('/store');
    await page.getByRole('searchbox').fill(metadata.name);
    await page.getByRole('button', { name: t.add.installNamed(spec.title), exact: true }).click();
    const confirm = sheet.getByRole('button', { name: /^Install \S/ });
    await expect(confirm).toBeVisible();
    await expectPlainWords(sheet, `the plan of ${metadata.name}`);
    await confirm.click();
    await expect(confirm).toBeHidden();
    await expectPlainWords(page.locator('body'), `the installation of ${metadata.name}`);
  }

  for (const { metadata } of packages) {
    await visit(page, `/store/${metadata.name}`);
    await visit(page, `/apps/household/${metadata.name}`);
    for (const tab of [
      t.details.tabs.status,
      t.details.tabs.updates,
      t.details.tabs.changes,
      t.details.tabs.configuration,
    ]) {
      const link = page.getByRole('navigation', { name: t.details.about }).getByRole('link', { name: tab });
      await link.click();
      await expect(link).toHaveAttribute('aria-current', 'page');
      await expectPlainWords(page.getByRole('main'), `${tab} of ${metadata.name}`);
    }
  }
  for (const path of [...PAGES, ...FOR_ADMINS, MACHINES]) await visit(page, path);
  for (const path of PAGES.filter((path) => !path.includes('media'))) await visit(member, path);
});

test('further machines show no machine text', { tag: '@long' }, async ({ ownHome }) => {
  const { page, server } = await ownHome();
  const setMachine = (name: string, connection: string) => {
    const metadata = { name, annotations: { 'hearth.dev/fake-connection': connection } };
    return server.apply(JSON.stringify({ apiVersion: 'hearth.dev/v1', kind: 'Machine', metadata, spec: {} }));
  };
  await setMachine('cellar', 'Invited');
  await setMachine('attic', 'Connected');
  await server.apply(webApp('notes').replace('"spec":{', '"spec":{"node":"attic",'));
  await server.cli('wait', 'app/notes');
  await visit(page, MACHINES);
  await setMachine('attic', 'Disconnected');
  await expect(heading(page)).toContainText(t.machines.silent('attic'));
  await expectPlainWords(page.getByRole('main'), 'a machine that is away');
});
