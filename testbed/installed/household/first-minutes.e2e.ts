/** What a new household does with the installed package: files, the Store, Home and an app of its own. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, heading, test, tile } from '../../../ui-api/dashboard/e2e/browser';
import { DASHBOARD, eventually, passwordOf, setUp, smbclient } from '../../../ui-api/dashboard/e2e/household';
import { placeName } from '../../../ui-api/dashboard/e2e/navigation';
import { docker, HAS_REAL_MACHINE, WEB_IMAGE } from '../../../ui-api/dashboard/e2e/real-machine';
import { run } from '../../../ui-api/dashboard/e2e/server';
import { installHearth, withBackupDisk } from '../support/backups';
import type { Box } from '../support/box';
import {
  applyApp,
  containersOf,
  type Home,
  installHome,
  openTabWithoutServer,
  timed,
  withBoxes,
} from '../support/home';
import { showLongestNames } from '../support/longest-names';
import { writeSampleFiles } from '../support/sample-files';
import { WAYS, Walk } from '../support/walk';

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 20 * 60_000 });

const TAGS = { tag: ['@real', '@box', '@long'] };

test('files, Store and Home by mouse, phone and keyboard', TAGS, ({ launchOptions }) =>
  withBackupDisk(launchOptions, 'debian-12', async (boxes) => {
    const home = await installHome(boxes);
    await home.server.run('hearth share photos --write anna');
    await setUpBackups(new Walk(home.anna, 'phone'));
    await applyApp(home.server, 'notes');
    for (const way of WAYS) {
      const [anna, ben, trip] = [new Walk(home.anna, way), new Walk(home.ben, way), join(home.directory, way)];
      await writeSampleFiles(home.browser, trip);
      await addAndView(anna, trip);
      await tidy(anna, home, trip);
      await findEarlierVersion(anna, home);
      await useStoreAndHome(anna, ben);
      await changeOwnApps(anna, ben, home);
    }
  }),
);

test('a first app, a stopped server and the longest names', TAGS, ({ launchOptions }) =>
  withBoxes(launchOptions, [], async (boxes) => {
    const { server } = boxes;
    const page = await setUp(boxes, DASHBOARD, await installHearth(boxes));
    await provideVaultwarden(server);
    for (const way of WAYS) {
      // Only an empty Home suggests apps.
      if (way !== WAYS[0]) await server.run('hearth uninstall vaultwarden --data --yes');
      await installSuggestion(new Walk(page, way));
    }
    await timed('a new tab waits for the server', () => openTabWithoutServer(page, server));
    await timed('the longest names in German', () => showLongestNames(page, server, 'vaultwarden'));
  }),
);

/** The box reaches no registry, so the sample app gets the name, port and health check of the published image. */
async function provideVaultwarden(server: Box): Promise<void> {
  const compose = readFileSync(join(import.meta.dirname, '../../../charts/packages/vaultwarden/compose.yaml'), 'utf8');
  await docker('pull', `${WEB_IMAGE}:1`);
  await server.load(`${WEB_IMAGE}:1`);
  await server.run(`printf '#!/bin/sh\\nexec check web\\n' >/root/healthcheck.sh; chmod 755 /root/healthcheck.sh
    id=$(docker create --env PORT=80 ${WEB_IMAGE}:1)
    docker cp /root/healthcheck.sh $id:/; docker commit $id ${compose.match(/image: (\S+)/)?.[1]}; docker rm $id`);
}

async function installSuggestion(anna: Walk): Promise<void> {
  const { page, button, inSheet } = anna;
  const suggestion = page.locator('.suggested').getByRole('button', { name: 'Vaultwarden' });
  const steps = page.getByText('First steps with Vaultwarden');
  await page.goto('/');
  await anna.task('install a suggested app', async () => {
    await anna.press(suggestion, inSheet('Install Vaultwarden'), inSheet('Done'));
    await expect(tile(page, 'Vaultwarden')).toContainText('Working', { timeout: 90_000 });
  });
  await page.reload();
  await anna.task('mark its first steps as finished', async () => {
    await expect(steps).toBeVisible();
    await anna.press(button(/^Mark as finished/));
    await expect(steps).toBeHidden();
  });
}

const tick = ({ page }: Walk, name: string) => page.getByRole('checkbox', { name: `Select ${name}`, exact: true });

async function setUpBackups(anna: Walk): Promise<void> {
  const { page, button } = anna;
  await page.goto(DASHBOARD);
  await anna.task('choose a disk for backups', async () => {
    await anna.press(anna.link('Set up backups'));
    await expect(anna.field('Folder on the disk')).toBeVisible();
    await anna.press(button('Test and back up'));
    await anna.type(anna.field('Admin password'), passwordOf('anna'));
    await anna.press(anna.inSheet('Approve'));
    await expect(page.getByRole('dialog')).toContainText('Print this key');
  });
  await anna.task('save their key', async () => {
    const key = (await page.getByRole('code').textContent()) ?? '';
    await anna.press(button('I have saved it'));
    await anna.type(anna.field('Last two groups of the key'), key.split('-').slice(-2).join('-'));
    await anna.press(button('Confirm the key'));
    await expect(button('Save and send a test')).toBeVisible();
  });
  await button('Finish later').click();
  await expect(heading(page)).toContainText('Last backup', { timeout: 120_000 });
}

async function addAndView(anna: Walk, trip: string): Promise<void> {
  const { page, way, button, link } = anna;
  await page.goto(DASHBOARD);
  await anna.task('open a folder', async () => {
    await anna.go('Files');
    // An empty Home has a link of the same name.
    await expect(link('Go to your files')).toBeHidden();
    await anna.press(link('Photos'));
    await expect(button('letter.txt')).toBeVisible();
  });
  await anna.task('upload a folder', async () => {
    if (way === 'mouse') {
      const tools = await page.context().newCDPSession(page);
      const data = { items: [], files: [trip], dragOperationsMask: 1 };
      for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
        await tools.send('Input.dispatchDragEvent', { type, x: 700, y: 400, data });
    } else {
      const [chooser] = await Promise.all([page.waitForEvent('filechooser'), anna.press(button('Upload a folder'))]);
      await chooser.setFiles(trip);
    }
    await expect(page.getByRole('region', { name: 'Uploads' })).toContainText('Uploaded 5 of 5.');
  });
  await page.getByRole('region', { name: 'Uploads' }).getByRole('button', { name: 'Close' }).click();
  await anna.task('see thumbnails', async () => {
    await anna.press(link(way));
    await expect(button('beach.jpg').locator('img')).toHaveJSProperty('naturalWidth', 320);
  });
  const sheet = page.getByRole('dialog');
  const previews = {
    'beach.jpg': () => expect(sheet.getByRole('img', { name: 'beach.jpg' })).toHaveJSProperty('naturalWidth', 1600),
    'film.webm': () => expect(sheet.locator('video')).toHaveJSProperty('ended', true),
    'waves.wav': () => expect(sheet.locator('audio')).toHaveJSProperty('duration', 1),
    // A browser without a window has no viewer for PDF.
    'tickets.pdf': () =>
      expect(way === 'phone' ? sheet.getByText('Open the PDF') : sheet.locator('iframe')).toBeVisible(),
  };
  for (const [name, expectShown] of Object.entries(previews)) {
    await anna.task(`view ${name}`, () => anna.press(button(name)).then(expectShown));
    await page.keyboard.press('Escape');
    await expect(sheet).toBeHidden();
  }
  await anna.task('find and read a text', async () => {
    await anna.type(page.getByRole('searchbox'), 'grüße');
    await anna.press(button('Grüße.txt'));
    await expect(sheet).toContainText('Sun <b>all</b> week');
  });
  // A reload ends the search, but would open the viewer again.
  await page.keyboard.press('Escape');
  await expect(sheet).toBeHidden();
  await page.reload();
}

async function tidy(anna: Walk, { laptop }: Home, trip: string): Promise<void> {
  const { page, way, button, link, inSheet } = anna;
  await anna.task('download as zip', async () => {
    const [download] = await Promise.all([page.waitForEvent('download'), anna.press(link('Download all'))]);
    await run('python3', ['-m', 'zipfile', '--extract', await download.path(), `${trip}-back`]);
    for (const name of ['film.webm', 'Notes/Grüße.txt'])
      expect(readFileSync(join(`${trip}-back`, name))).toEqual(readFileSync(join(trip, name)));
  });
  await anna.task('rename', async () => {
    await anna.press(tick(anna, 'beach.jpg'), button('Rename'));
    await expect(anna.field('Name')).toBeFocused();
    await page.keyboard.type('dunes\n');
    await expect(button('dunes.jpg')).toBeVisible();
  });
  for (const [verb, name] of Object.entries({ Copy: 'dunes.jpg', Move: 'waves.wav' })) {
    await anna.task(verb.toLowerCase(), async () => {
      await anna.press(tick(anna, name), button(verb), inSheet('Notes'), inSheet(`${verb} here`));
      await expect(page.getByText(verb === 'Copy' ? 'Copied 1 item.' : 'Moved 1 item.')).toBeVisible();
    });
  }
  const list = (path: string) => laptop.run(`${smbclient('anna', 'photos')} -c 'ls "${path}/*"'`);
  await anna.task('delete', async () => {
    await anna.press(tick(anna, 'Notes'), button('Delete'));
    await expect(button('Undo')).toBeVisible();
    expect(await list(`#recycle/Last 30 days/${way}/Notes`)).toContain('waves.wav');
  });
  await anna.task('restore from the recycle bin', async () => {
    await anna.press(link('Recycle bin'), link(way), tick(anna, 'Notes'), button('Restore'));
    await expect(page.getByText('Restored 1 item.')).toBeVisible();
    expect(await list(`${way}/Notes`)).toMatch(/dunes\.jpg/);
  });
}

async function findEarlierVersion(anna: Walk, { server }: Home): Promise<void> {
  await server.run('hearth backup now');
  await anna.page.goto(`/files/photos?path=/${anna.way}`);
  await anna.task('find an earlier version', async () => {
    await anna.press(anna.button('Earlier versions'), anna.inSheet(/^Open /).first());
    await expect(anna.inSheet('Restore dunes.jpg')).toBeVisible();
  });
}

async function useStoreAndHome(anna: Walk, ben: Walk): Promise<void> {
  await anna.page.goto(DASHBOARD);
  await anna.task('find an app by its purpose and read about it', async () => {
    await anna.go('Store');
    await anna.type(anna.page.getByRole('searchbox'), 'ads');
    await anna.press(anna.link('Pi-hole'));
    await expect(anna.page.getByRole('main')).toContainText('DNS server in your router');
  });
  const wanted = { mouse: 'Navidrome', phone: 'Jellyfin', keyboard: 'Sonarr' }[ben.way];
  await ben.page.goto(DASHBOARD);
  await ben.task('ask an admin for an app', async () => {
    await ben.go('Store');
    await ben.press(ben.button(`Install ${wanted}`), ben.inSheet('Ask an admin'));
    await anna.page.goto(DASHBOARD);
    await expect(anna.page.getByText(`Ben asks for ${wanted}`)).toBeVisible();
  });
  await anna.task('choose a language', async () => {
    await anna.go('Settings');
    await anna.press(anna.button('Deutsch'));
    await expect(placeName(anna.page)).toHaveText('Einstellungen');
  });
  await anna.button('English').click();
  await expect(placeName(anna.page)).toHaveText('Settings');
}

async function changeOwnApps(anna: Walk, ben: Walk, { server }: Home): Promise<void> {
  const { page, way, button } = anna;
  await server.run(`docker tag ${WEB_IMAGE}:1 ${WEB_IMAGE}:${way}`);
  const web = { image: `${WEB_IMAGE}:1`, expose: [8080] };
  const name = `Album ${way}`;
  await page.goto(DASHBOARD);
  await anna.task('install an own app', async () => {
    await anna.go('Store');
    await anna.type(anna.field('Compose file'), JSON.stringify({ name: `album-${way}`, services: { web } }));
    await anna.press(button('See what it needs'), anna.inSheet(`Install ${name}`));
    await expect(tile(page, name)).toContainText('Working');
  });
  await page.goto(`/apps/household/album-${way}/configuration`);
  await anna.task('change its version and give it a folder', async () => {
    await anna.type(anna.field('Version'), way);
    await anna.press(button('Add Folder'));
    await anna.choose(anna.field('Which folder'), 'Photos');
    await anna.press(button('Save changes'));
    await eventually(() => server.run(`docker exec ${containersOf(`album-${way}`)} ls /mnt/photos/${way}/dunes.jpg`));
    expect(await server.run('docker ps --format {{.Image}}; hearth get apps -o yaml')).toContain(`${WEB_IMAGE}:${way}`);
  });
  await page.goto(DASHBOARD);
  await anna.task('order the tiles', async () => {
    const first = page.locator('.wall strong').first();
    const moved = (await first.textContent()) ?? '';
    await anna.press(button('Arrange apps'), button(`Move ${moved} later`), button('Save the order'));
    await expect(first).not.toHaveText(moved);
  });
  await ben.page.goto('/apps/ben/diary/configuration');
  await ben.task('give an own app the own folder', async () => {
    const may = way === 'phone' ? 'The app may read and change them' : 'The app may read them';
    await ben.choose(ben.field('Your own files'), may);
    await ben.press(ben.button('Save changes'));
    await eventually(() => server.run(`docker exec ${containersOf('diary')} cat /mnt/files/letter.txt`));
    await expect(ben.page.getByText('Change something')).toBeVisible();
  });
}
