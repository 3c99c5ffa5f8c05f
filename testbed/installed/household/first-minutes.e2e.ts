/** What a new household does with the installed package: files, the Store, Home and an app of its own. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, heading, test, tile } from '../../../ui-api/dashboard/e2e/browser';
import { DASHBOARD, eventually, passwordOf, setUp, smbclient } from '../../../ui-api/dashboard/e2e/household';
import { placeName } from '../../../ui-api/dashboard/e2e/navigation';
import { docker, HAS_REAL_MACHINE, WEB_IMAGE } from '../../../ui-api/dashboard/e2e/real-machine';
import { run } from '../../../ui-api/dashboard/e2e/server';
import { defined, firstClause, startingWith, t } from '../../../ui-api/dashboard/e2e/texts';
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
  const steps = page.getByText(t.access.setup.reminder('Vaultwarden'));
  await page.goto('/');
  await anna.task('install a suggested app', async () => {
    await anna.press(suggestion, inSheet(t.add.installNamed('Vaultwarden')), inSheet(t.add.signIn.done));
    await expect(tile(page, 'Vaultwarden')).toContainText(t.app.states.ready.short, { timeout: 90_000 });
  });
  await page.reload();
  await anna.task('confirm its setup', async () => {
    await expect(steps).toBeVisible();
    await anna.press(button(startingWith(t.access.setup.confirm)), inSheet(t.access.setup.yes));
    await expect(steps).toBeHidden();
  });
}

const tick = ({ page }: Walk, name: string) => page.getByRole('checkbox', { name: t.files.select(name), exact: true });

/** On a phone, a folder's buttons and links are in its two menus. */
function folderAction({ page, way, button, link }: Walk, name: string, menu: 'add' | 'more') {
  if (way !== 'phone') return [button(name).or(link(name))];
  const opener = menu === 'add' ? button(t.photos.add) : page.locator('.files-head').getByRole('button');
  return [opener, page.getByRole('menuitem', { name })];
}

async function setUpBackups(anna: Walk): Promise<void> {
  const { page, button } = anna;
  await page.goto(DASHBOARD);
  await anna.task('choose a disk for backups', async () => {
    await anna.press(anna.link(t.backups.setUp));
    await expect(anna.field(t.backups.place.diskPath)).toBeVisible();
    await anna.press(button(t.backups.place.submit));
    await anna.type(anna.field(t.issues.approval.password), passwordOf('anna'));
    await anna.press(anna.inSheet(t.issues.approval.button));
    await expect(page.getByRole('dialog')).toContainText(t.backups.key.sentence);
  });
  await anna.task('save their key', async () => {
    const key = (await page.getByRole('code').textContent()) ?? '';
    await anna.press(button(t.backups.key.saved));
    await anna.type(anna.field(t.backups.key.lastGroups), key.split('-').slice(-2).join('-'));
    await anna.press(button(t.backups.key.confirm));
    await expect(button(t.drives.setUp.saveAndTest)).toBeVisible();
  });
  await button(t.backups.steps.later).click();
  await expect(heading(page)).toContainText('Last backup', { timeout: 120_000 });
}

async function addAndView(anna: Walk, trip: string): Promise<void> {
  const { page, way, button, link } = anna;
  await page.goto(DASHBOARD);
  await anna.task('open a folder', async () => {
    await anna.go(t.files.title);
    // An empty Home has a link of the same name.
    await expect(link(t.home.files.action)).toBeHidden();
    await anna.press(link(t.shares.names.photos));
    await expect(button('letter.txt')).toBeVisible();
  });
  await anna.task('upload a folder', async () => {
    if (way === 'mouse') {
      const tools = await page.context().newCDPSession(page);
      const data = { items: [], files: [trip], dragOperationsMask: 1 };
      for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
        await tools.send('Input.dispatchDragEvent', { type, x: 700, y: 400, data });
    } else {
      const [chooser] = await Promise.all([
        page.waitForEvent('filechooser'),
        anna.press(...folderAction(anna, t.files.uploadFolder, 'add')),
      ]);
      await chooser.setFiles(trip);
    }
    await expect(page.getByRole('region', { name: t.files.uploads.title })).toContainText(
      t.files.uploads.finished(5, 5),
    );
  });
  await page.getByRole('region', { name: t.files.uploads.title }).getByRole('button', { name: t.shell.close }).click();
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
      expect(way === 'phone' ? sheet.getByText(t.files.openPdf) : sheet.locator('iframe')).toBeVisible(),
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
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      anna.press(...folderAction(anna, t.files.downloadAll, 'more')),
    ]);
    await run('python3', ['-m', 'zipfile', '--extract', await download.path(), `${trip}-back`]);
    for (const name of ['film.webm', 'Notes/Grüße.txt'])
      expect(readFileSync(join(`${trip}-back`, name))).toEqual(readFileSync(join(trip, name)));
  });
  await anna.task('rename', async () => {
    await anna.press(tick(anna, 'beach.jpg'), button(t.files.rename));
    await expect(anna.field(t.files.name)).toBeFocused();
    await page.keyboard.type('dunes\n');
    await expect(button('dunes.jpg')).toBeVisible();
  });
  for (const [verb, name] of [
    ['copy', 'dunes.jpg'],
    ['move', 'waves.wav'],
  ] as const) {
    await anna.task(verb, async () => {
      await anna.press(tick(anna, name), button(t.files[verb]), inSheet('Notes'), inSheet(t.files.here[verb]));
      await expect(page.getByText(t.files.done[verb](1))).toBeVisible();
    });
  }
  const list = (path: string) => laptop.run(`${smbclient('anna', 'photos')} -c 'ls "${path}/*"'`);
  await anna.task('delete', async () => {
    await anna.press(tick(anna, 'Notes'), button(t.files.delete));
    await expect(button(t.files.undo)).toBeVisible();
    expect(await list(`#recycle/Last 30 days/${way}/Notes`)).toContain('waves.wav');
  });
  await anna.task('restore from the recycle bin', async () => {
    await anna.press(
      ...folderAction(anna, t.files.trash, 'more'),
      link(way),
      tick(anna, 'Notes'),
      button(t.files.restore),
    );
    await expect(page.getByText(t.files.done.restore(1))).toBeVisible();
    expect(await list(`${way}/Notes`)).toMatch(/dunes\.jpg/);
  });
}

async function findEarlierVersion(anna: Walk, { server }: Home): Promise<void> {
  await server.run('hearth backup now');
  await anna.page.goto(`/files/photos?path=/${anna.way}`);
  await anna.task('find an earlier version', async () => {
    await anna.press(...folderAction(anna, t.files.earlierVersions, 'more'), anna.inSheet(/^Open /).first());
    await expect(anna.inSheet(`${t.files.restore} dunes.jpg`)).toBeVisible();
  });
}

async function useStoreAndHome(anna: Walk, ben: Walk): Promise<void> {
  await anna.page.goto(DASHBOARD);
  await anna.task('find an app by its purpose and read about it', async () => {
    await anna.go(t.shell.store);
    await anna.type(anna.page.getByRole('searchbox'), 'ads');
    await anna.press(anna.link('Pi-hole'));
    await expect(anna.page.getByRole('main')).toContainText('DNS server');
  });
  const wanted = { mouse: 'Navidrome', phone: 'Jellyfin', keyboard: 'Sonarr' }[ben.way];
  await ben.page.goto(DASHBOARD);
  await ben.task('ask an admin for an app', async () => {
    await ben.go(t.shell.store);
    await ben.press(ben.button(t.add.installNamed(wanted)), ben.inSheet(t.home.requests.ask));
    await anna.page.goto(DASHBOARD);
    await expect(anna.page.getByText(t.home.requests.of('Ben', wanted))).toBeVisible();
  });
  await anna.task('choose a language', async () => {
    await anna.go(t.settings.title);
    await anna.press(anna.button('Deutsch'));
    await expect(placeName(anna.page)).toHaveText('Einstellungen');
  });
  await anna.button('English').click();
  await expect(placeName(anna.page)).toHaveText(t.settings.title);
}

async function changeOwnApps(anna: Walk, ben: Walk, { server }: Home): Promise<void> {
  const { page, way, button } = anna;
  await server.run(`docker tag ${WEB_IMAGE}:1 ${WEB_IMAGE}:${way}`);
  const web = { image: `${WEB_IMAGE}:1`, expose: [8080] };
  const name = `Album ${way}`;
  await page.goto(DASHBOARD);
  await anna.task('install an own app', async () => {
    await anna.go(t.shell.store);
    await anna.type(anna.field(t.add.own.label), JSON.stringify({ name: `album-${way}`, services: { web } }));
    await anna.press(button(t.add.own.next), anna.inSheet(t.add.installNamed(name)));
    await expect(tile(page, name)).toContainText(t.app.states.ready.short);
  });
  await page.goto(`/apps/household/album-${way}/configuration`);
  await anna.task('change its version and give it a folder', async () => {
    await anna.type(anna.field(t.configuration.parts.version), way);
    await anna.press(button(`${t.form.add} ${defined(t.form.app['spec.permissions.folders']?.item)}`));
    await anna.choose(anna.field(t.configuration.folders.which), t.shares.names.photos);
    await anna.press(button(t.configuration.save));
    await eventually(() => server.run(`docker exec ${containersOf(`album-${way}`)} ls /mnt/photos/${way}/dunes.jpg`));
    expect(await server.run('docker ps --format {{.Image}}; hearth get apps -o yaml')).toContain(`${WEB_IMAGE}:${way}`);
  });
  await page.goto(DASHBOARD);
  await anna.task('order the tiles', async () => {
    const first = page.locator('.wall strong').first();
    const moved = (await first.textContent()) ?? '';
    await anna.press(button(t.home.arrange.start), button(t.home.arrange.later(moved)), button(t.home.arrange.save));
    await expect(first).not.toHaveText(moved);
  });
  await ben.page.goto('/apps/ben/diary/configuration');
  await ben.task('give an own app the own folder', async () => {
    const may = way === 'phone' ? t.files.ownFolder.write : t.files.ownFolder.read;
    await ben.choose(ben.field(t.files.ownFolder.label), may);
    await ben.press(ben.button(t.configuration.save));
    await eventually(() => server.run(`docker exec ${containersOf('diary')} cat /mnt/files/letter.txt`));
    await expect(ben.page.getByText(firstClause(t.configuration.unchanged))).toBeVisible();
  });
}
