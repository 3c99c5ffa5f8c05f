/** Photos and films with Debian's real programs, which the agent runs in their sandbox. */
import { join } from 'node:path';
import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { eventually, press } from '../../../ui-api/dashboard/e2e/household';
import { HAS_REAL_MACHINE } from '../../../ui-api/dashboard/e2e/real-machine';
import { type Home, installHome, timed, withBoxes } from '../support/home';

const FOLDER = '/var/lib/hearth/folders/ben/files/Photos';
const FILES = '/hearth/v1/files/ben';
const JPEG_START = String.raw`printf '\377\330\377'`;

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 20 * 60_000 });

for (const platform of ['debian-12', 'debian-13'])
  test(`photos and films get pictures on ${platform}`, { tag: ['@real', '@box', '@long'] }, ({ launchOptions }) =>
    withBoxes(launchOptions, ['--photos', '--platform', platform], async (boxes) => {
      const home = await installHome(boxes);
      for (const name of ['photo-files.sh', 'phone.heic'])
        await home.server.copy(join(import.meta.dirname, name), `/var/tmp/${name}`);
      // The programs cannot open such files by themselves.
      await home.server.run(`mkdir ${FOLDER}; cd ${FOLDER}; sh /var/tmp/photo-files.sh; chmod 600 *`);
      for (const [name, step] of Object.entries({
        'without its programs, the page says what to install': lackPrograms,
        'a photo, a HEIC file and a film are shown upright': showUpright,
        'they are sorted by the date taken': sortByDate,
        'bad files have no picture': refuseBadFiles,
        'a program sees only its file': inspectSandbox,
        'a program that misbehaves is ended, and runs only once': endPrograms,
      }))
        await timed(name, () => step(home));
    }),
  );

/** Asks as Ben's page does for a picture: with the ticket, and without the session's header. */
async function get({ ben }: Home, route: 'thumbnail' | 'preview', name: string) {
  const folders = ben.waitForResponse((response) => response.url().endsWith('/hearth/v1/files'));
  // The top of the share has no pictures that the page would ask for itself.
  await ben.goto('/files/ben');
  const { ticket } = await (await folders).json();
  return ben.evaluate(readPicture, `${FILES}/${route}?path=Photos/${name}&ticket=${encodeURIComponent(ticket)}`);
}

/** Runs in the browser. The colours are those of the upper and the lower half. */
async function readPicture(url: string) {
  const response = await fetch(url, { cache: 'no-store' });
  const [status, content] = [response.status, await response.blob()];
  const picture = await createImageBitmap(content).catch(() => undefined);
  if (!picture) return { status, text: await content.text() };
  const { width, height } = picture;
  const canvas = new OffscreenCanvas(width, height).getContext('2d');
  canvas?.drawImage(picture, 0, 0);
  const colours = [height / 4, (height * 3) / 4].map((y) => {
    const [red = 0, , blue = 0] = canvas?.getImageData(width / 2, y, 1, 1).data ?? [];
    return red > blue ? 'red' : 'blue';
  });
  return { status, width, height, colours };
}

/** Calls `use` while a script stands in for the program, or nothing does. The files count as new meanwhile. */
async function replacing({ server }: Home, program: string, script: string | undefined, use: () => Promise<void>) {
  const path = `/usr/bin/${program}`;
  await server.run(`mv ${path} /var/tmp/`);
  if (script) await server.run(`cat >${path} <<'END'\n#!/bin/sh\n${script}\nEND\nchmod 755 ${path}`);
  await server.run(`touch ${FOLDER}/*`);
  await use();
  await server.run(`mv /var/tmp/${program} ${path}`);
}

async function lackPrograms(home: Home): Promise<void> {
  for (const [program, name, file] of [
    ['vips', 'libvips-tools', 'phone.heic'],
    ['ffmpeg', 'ffmpeg', 'film.mov'],
    ['bwrap', 'bubblewrap', 'phone.heic'],
  ] as const)
    await replacing(home, program, undefined, async () => {
      expect(await get(home, 'thumbnail', file)).toEqual({ status: 503, text: expect.stringContaining(name) });
      await home.ben.goto('/files/ben?path=/Photos');
      await expect(home.ben.getByRole('note').filter({ hasText: name })).toBeVisible();
    });
}

async function showUpright(home: Home): Promise<void> {
  for (const [route, name, width, height] of [
    ['thumbnail', 'camera.jpg', 240, 320],
    ['thumbnail', 'phone.heic', 225, 300],
    ['thumbnail', 'film.mov', 240, 320],
    ['preview', 'phone.heic', 1920, 2560],
  ] as const)
    expect(await get(home, route, name), name).toEqual({ status: 200, width, height, colours: ['red', 'blue'] });
  await home.ben.goto('/files/ben?path=/Photos');
  await press(home.ben, 'phone.heic');
  await expect(home.ben.getByRole('dialog').getByRole('img', { name: 'phone.heic' })).toHaveJSProperty(
    'naturalHeight',
    2560,
  );
}

async function sortByDate({ ben }: Home): Promise<void> {
  const listing = ben.waitForRequest(/\/entries\?/);
  await ben.goto('/files/ben');
  const headers = (await listing).headers();
  const { items } = await ben.evaluate(async ({ url, headers }) => (await fetch(url, { headers })).json(), {
    url: `${FILES}/entries?path=Photos&order=taken&limit=3`,
    headers,
  });
  const noonOf = (year: number) => Date.UTC(year, 6, 1, 12) / 1000;
  expect(items).toMatchObject([
    { path: 'Photos/phone.heic', takenAt: noonOf(2021) },
    { path: 'Photos/film.mov', takenAt: noonOf(2022) },
    { path: 'Photos/camera.jpg', takenAt: noonOf(2023) },
  ]);
}

async function refuseBadFiles(home: Home): Promise<void> {
  for (const name of ['cut.heic', 'playlist.mp4', 'drawing.heic'])
    expect(await get(home, 'thumbnail', name), name).toMatchObject({ status: 422 });
}

async function inspectSandbox(home: Home): Promise<void> {
  const report = `${JPEG_START}
    echo user $(id -u) $(id -G)
    echo files $(find / -maxdepth 2 ! -path '/usr/*' | sort)
    echo interfaces $(ip -oneline link show up | cut -d: -f2)
    echo seconds $(ulimit -t), KiB $(ulimit -d)
    [ -w /usr -o -w /etc -o -w / ] || echo read-only
    unshare --user true || echo no namespace`;
  await replacing(home, 'vips', report, async () => {
    const { text } = await get(home, 'thumbnail', 'phone.heic');
    expect(text?.slice(text.indexOf('user')).trim().split('\n')).toEqual([
      'user 65521 65521',
      'files / /bin /dev /dev/null /etc /etc/alternatives /etc/ld.so.cache /lib /lib64 /tmp /tmp/file /usr',
      'interfaces lo',
      'seconds 30, KiB 1048576',
      'read-only',
      'no namespace',
    ]);
  });
}

async function endPrograms(home: Home): Promise<void> {
  const refused = async () => expect(await get(home, 'thumbnail', 'phone.heic')).toMatchObject({ status: 422 });
  // Each would succeed without its limit: of output, of memory, and of time.
  for (const script of ['head -c 9M /dev/zero', 'dd if=/tmp/file of=/dev/null bs=2G', 'sleep 100'])
    await replacing(home, 'vips', `${JPEG_START}; ${script}`, refused);
  await refused();
  await eventually(() => home.server.run('! pgrep --uid 65521'));
  await home.server.run(`touch ${FOLDER}/phone.heic`);
  expect(await get(home, 'thumbnail', 'phone.heic')).toMatchObject({ status: 200 });
}
