/**
 * Real programs on every platform: installed with the package, used from a second box, updated and rolled back.
 * `--grep 'debian-13 gitea'` chooses some. The programs call public servers, so the boxes must have no way out.
 */
import { test as playwright } from '../../../ui-api/dashboard/e2e/playwright';
import { withBoxes } from '../support/home';
import { openGitea } from '../support/real-apps/gitea';
import { type Home, setUpHome } from '../support/real-apps/home';
import { openMiniflux } from '../support/real-apps/miniflux';
import { openQbittorrent } from '../support/real-apps/qbittorrent';
import { liveThrough, type RealApp } from '../support/real-apps/story';
import { openSyncthing } from '../support/real-apps/syncthing';

/** With their options of `testbed/box up`. */
const PLATFORMS = {
  'debian-12': ['--platform', 'debian-12'],
  'debian-13': ['--platform', 'debian-13'],
  'docker-28': ['--platform', 'docker-28'],
  remapped: ['--platform', 'debian-13', '--userns-remap'],
};
const APPS: RealApp[] = [
  { name: 'gitea', source: 'compose file', open: openGitea },
  { name: 'gitea', source: 'package', open: openGitea },
  { name: 'miniflux', source: 'compose file', open: openMiniflux },
  { name: 'qbittorrent', source: 'compose file', open: openQbittorrent },
  { name: 'qbittorrent', source: 'package', open: openQbittorrent },
  { name: 'syncthing', source: 'compose file', approve: 'syncthing-syncthing', open: openSyncthing },
  {
    name: 'syncthing',
    source: 'package',
    options: '--grant folder:media',
    approve: 'syncthing-syncthing',
    open: openSyncthing,
  },
];
/** The first box of a platform may have to build its image. */
const TIMEOUT = 15 * 60_000;

playwright.skip(!process.env.HEARTH_TEST_REAL_APPS, 'needs the images of `testbed/test --box` or `--long`');
playwright.describe.configure({ timeout: TIMEOUT });

for (const [platform, flags] of Object.entries(PLATFORMS)) {
  // The apps of a platform share one home. After a failure, Playwright makes a new one.
  const test = playwright.extend<object, { home: Home }>({
    home: [
      ({ launchOptions }, use) =>
        withBoxes(launchOptions, flags, async (boxes) => {
          await setUpHome(boxes, boxes.deb);
          await use(boxes);
        }),
      { scope: 'worker', timeout: TIMEOUT },
    ],
  });

  for (const app of APPS) {
    test(`${platform} ${app.name} from its ${app.source}`, { tag: ['@real', '@box', '@long'] }, async ({ home }) => {
      try {
        await liveThrough(home, app);
      } catch (error) {
        console.log(
          await home.server.run(`set +e; hearth describe app/${app.name}; hearth logs app/${app.name} --tail 40; true`),
        );
        throw error;
      }
    });
  }
}
