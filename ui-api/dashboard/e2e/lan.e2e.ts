/** Local network access: the question after an upgrade, the app's page and its configuration. */
import { expectAccessible } from './accessibility';
import { expect, test } from './browser';
import { fixTitle, startingWith, t } from './texts';

const texts = t.details.lan;

const undecided = (name: string) => `apiVersion: hearth.dev/v1
kind: App
metadata: { name: ${name} }
spec:
  compose: 'services: { web: { image: "example/web:1", expose: [8080] } }'
  permissions: { lanUndecided: true }
`;

test('an admin allows or blocks the apps that kept their access', { tag: '@long' }, async ({ ownHome }) => {
  const { page, server } = await ownHome({});
  const permissionsOf = async (name: string) =>
    JSON.parse(await server.cli('get', `app/${name}`, '-o', 'json')).spec.permissions;
  await server.apply(['lamps', 'notes', 'wiki'].map(undecided).join('---\n'));

  await page.goto('/');
  await page.getByRole('button', { name: texts.review, exact: true }).click();
  const lamps = page.getByRole('dialog').getByRole('listitem', { name: 'Lamps' });
  await expect(lamps).toBeVisible();
  await expectAccessible(page);
  await lamps.getByRole('button', { name: fixTitle('AllowLan') }).click();
  await expect(lamps).toHaveCount(0);
  expect(await permissionsOf('lamps')).toEqual({ internet: true, lan: true });

  await page.goto('/apps/household/notes');
  await expect(page.getByText(texts.undecided)).toBeVisible();
  await page.getByRole('button', { name: `${texts.block} ${texts.label}` }).click();
  await expect(page.getByText(texts.blocked, { exact: true })).toBeVisible();

  await page.goto('/apps/household/wiki/configuration');
  await page.getByRole('checkbox', { name: startingWith(t.form.app['spec.permissions.lan']?.label ?? '') }).uncheck();
  const save = page.getByRole('button', { name: t.configuration.save });
  await expect(save).not.toHaveAttribute('aria-disabled');
  await save.click();
  await expect.poll(() => permissionsOf('wiki')).toEqual({ internet: true, lan: false });
  await page.goto('/');
  await expect(page.getByText(t.home.sentences.Fine?.(0)[0] ?? '')).toBeVisible();
});
