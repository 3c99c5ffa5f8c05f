/** What takes up the space on the disk. A disk that is really full is in `testbed/installed/storage/full-disk.e2e.ts`. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from './browser';
import { webApp } from './server';
import { containing, t } from './texts';

test('Health shows what is large, with the page to act on', async ({ ownHome }) => {
  const { page, server } = await ownHome({ manifests: webApp('wiki'), ready: ['wiki'] });
  const uid = await server.cli('get', 'app/wiki', '-o', 'jsonpath={.metadata.uid}');
  const sizes = { [`instances/${uid}/data`]: 3e6, 'folders/household/media': 2e6, [`instances/${uid}/snapshots`]: 1e6 };
  for (const [path, size] of Object.entries(sizes)) {
    mkdirSync(join(server.dataDir, path), { recursive: true });
    writeFileSync(join(server.dataDir, path, 'file'), Buffer.alloc(size, 7));
  }
  await page.goto('/health');
  await page.getByRole('button', { name: t.disk.measure }).click();
  const sizeTable = page.getByRole('table').filter({ hasText: t.disk.other });
  await expect(sizeTable.getByRole('rowheader')).toHaveText([
    containing(t.disk.kinds.AppData.title('Wiki')),
    containing(t.disk.kinds.Folder.title('media')),
    containing(t.disk.kinds.Snapshots.title('Wiki')),
    containing(t.disk.other),
  ]);
  await page.getByRole('link', { name: t.disk.kinds.AppData.remedy }).click();
  await expect(page).toHaveURL(/apps\/household\/wiki$/);
});
