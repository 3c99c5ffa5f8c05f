/** An app's page shows the data outside its volumes, and adds a data directory for it. */
import { expectAccessibleInBothSchemes } from './accessibility';
import { expect, test } from './browser';
import { webApp } from './server';
import { t } from './texts';

const texts = t.details.outsideData;

test('uploads outside volumes become a data directory', { tag: '@long' }, async ({ ownHome }) => {
  const { page, server } = await ownHome({ manifests: webApp('wiki'), ready: ['wiki'] });
  await server.editContainer('wiki-web', (container) => {
    container.layer = { '/uploads/photo': 'cat', '/notes.db': 'rows' };
  });
  await page.goto('/apps/household/wiki');
  await expect(page.getByText(texts.fileNote)).toBeVisible();

  await page.getByRole('button', { name: texts.add }).click();
  const sheet = page.getByRole('dialog');
  await expect(sheet.getByRole('code'), 'a single file gets no directory').toHaveText(['/uploads']);
  await expectAccessibleInBothSchemes(page);
  await sheet.getByRole('button', { name: texts.confirm }).click();

  await expect(sheet).toBeHidden();
  await expect(page.getByRole('button', { name: texts.add })).toBeHidden();
  await expect(page.getByText('/uploads', { exact: true })).toBeHidden();
  await expect(page.getByText('/notes.db', { exact: true })).toBeVisible();
  const spec = await server.cli('get', 'app/wiki', '-o', 'json');
  expect(JSON.parse(spec).spec.extraVolumes).toEqual([{ service: 'web', path: '/uploads' }]);
});
