/** Anna lets qBittorrent download from a web seed on her laptop, and finds the file in the shared folder. */
import { createHash, randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import { addressOf, curl, eventually, form, inMedia, type Session, type Visit } from './home';

const QBITTORRENT = 'http://qbittorrent.local';
const OWN_PASSWORD = 'chosen-by-anna';
const PIECE_BYTES = 2 ** 18;
const SEED_PORT = 8000;

export async function openQbittorrent({ server, laptop, directory, id, password }: Visit): Promise<Session> {
  // A box reaches no peers on the internet.
  await server.run('hearth set qbittorrent permissions.lan=true');
  const jar = `/tmp/${id}`;
  const api = (path: string, ...words: string[]) =>
    curl(
      laptop,
      '--cookie',
      jar,
      '--cookie-jar',
      jar,
      '--referer',
      QBITTORRENT,
      ...words,
      `${QBITTORRENT}/api/v2/${path}`,
    );
  const signIn = (secret = password ?? OWN_PASSWORD) =>
    api('auth/login', ...form({ username: 'admin', password: secret }));
  const torrents = async (): Promise<{ name: string; progress: number }[]> => JSON.parse(await api('torrents/info'));

  await eventually(() => curl(laptop, QBITTORRENT));
  if (!password) {
    await signIn((await server.run('hearth logs app/qbittorrent')).match(/(?<=for this session: )\S+/)?.[0]);
    await api('app/setPreferences', ...form({ json: JSON.stringify({ web_ui_password: OWN_PASSWORD }) }));
  }
  await laptop.copy(process.env.HEARTH_TEST_BUSYBOX ?? '', '/usr/local/bin/busybox');
  await laptop.run(`systemd-run --unit ${id} busybox httpd -f -p ${SEED_PORT} -h /srv`);
  const seed = `http://${await addressOf(laptop)}:${SEED_PORT}/`;

  return {
    // A restart ends the session.
    version: () => signIn().then(() => api('app/version')),
    async add(entry) {
      const name = `${id}.${entry}`;
      const content = randomBytes(4 * PIECE_BYTES);
      for (const [file, bytes] of [
        [name, content],
        [`${name}.torrent`, torrentOf(name, content, seed)],
      ] as const) {
        writeFileSync(join(directory, file), bytes);
        await laptop.copy(join(directory, file), `/srv/${file}`);
      }
      await api('torrents/add', '--form', `torrents=@/srv/${name}.torrent`);
      await eventually(async () => {
        expect((await torrents()).find((torrent) => torrent.name === name)).toMatchObject({ progress: 1 });
        await inMedia(laptop, `get downloads/${name} /tmp/download`);
        await laptop.run(`cmp /tmp/download /srv/${name}`);
      });
    },
    list: async () =>
      (await torrents()).filter(({ progress }) => progress === 1).map(({ name }) => name.replace(`${id}.`, '')),
    close: () => laptop.run(`systemctl stop ${id}`),
  };
}

/** A private torrent of one file, without a tracker. */
function torrentOf(name: string, content: Buffer, seed: string): Buffer {
  let pieces = '';
  for (let start = 0; start < content.length; start += PIECE_BYTES) {
    pieces += createHash('sha1')
      .update(content.subarray(start, start + PIECE_BYTES))
      .digest('binary');
  }
  const text = (value: string) => `${value.length}:${value}`;
  const info = `d6:lengthi${content.length}e4:name${text(name)}12:piece lengthi${PIECE_BYTES}e6:pieces${text(pieces)}7:privatei1ee`;
  return Buffer.from(`d4:info${info}8:url-list${text(seed)}e`, 'binary');
}
