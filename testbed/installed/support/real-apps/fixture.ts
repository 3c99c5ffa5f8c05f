/** Tests that share one server with a backup target. After a failure, Playwright makes a new one for the remaining tests. */
import { test as playwright } from '../../../../ui-api/dashboard/e2e/playwright';
import { setUpBackups, withBackupDisk } from '../backups';
import type { Boxes } from '../home';
import { setUpHome } from './home';

export const testWithBackups = (timeout: number) =>
  playwright.extend<object, { home: Boxes }>({
    home: [
      ({ launchOptions }, use) =>
        withBackupDisk(launchOptions, 'debian-13', async (boxes) => {
          await setUpHome(boxes, boxes.deb);
          await setUpBackups(boxes.server);
          await use(boxes);
        }),
      { scope: 'worker', timeout },
    ],
  });
