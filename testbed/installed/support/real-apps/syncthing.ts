/** Anna pairs Syncthing with a second one on her laptop, for folders that she also uses over SMB. */
import { join } from 'node:path';
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import { docker } from '../../../../ui-api/dashboard/e2e/real-machine';
import type { Box } from '../box';
import { addressOf, curl, eventually, type Home, inMedia, type Session, type Visit } from './home';

const SYNCTHING = 'http://syncthing.local';
const PEER = '127.0.0.1:8384';
const PEER_KEY = 'laptop';

export async function openSyncthing(visit: Visit): Promise<Session> {
  const { server, laptop, id } = visit;
  const home = apiOf(laptop, SYNCTHING, await readApiKey(visit));
  const peer = apiOf(laptop, `http://${PEER}`, PEER_KEY);
  await startPeer(visit, id);
  await eventually(() => peer('system/status'));
  const devices = [{ deviceID: (await home('system/status')).myID }, { deviceID: (await peer('system/status')).myID }];
  await home('config/devices', devices[1]);
  await peer('config/options', { reconnectionIntervalS: 5 }, 'PATCH');
  await peer('config/devices', { ...devices[0], addresses: [`tcp://${await addressOf(server)}:22000`] });

  return {
    version: async () => (await home('system/version')).version,
    async add(name) {
      const [shared, local] = [`music/${id}-${name}`, `/root/${id}-${name}`];
      await laptop.run(`echo ${name} >/tmp/song`);
      await inMedia(
        laptop,
        `mkdir music; mkdir ${shared}; mkdir ${shared}/album; put /tmp/song ${shared}/album/one.mp3`,
      );
      await home('config/folders', { id: name, path: `/media/${shared}`, devices });
      await peer('config/folders', { id: name, path: local, devices });
      await eventually(async () => expect(await laptop.run(`cat ${local}/album/one.mp3`)).toBe(name));

      // Only the owner of a file may set its mode and time, and these files came over SMB.
      await laptop.run(`cd ${local}; chmod 750 album; touch -d @1577836800 album/one.mp3; echo reply >album/two.mp3`);
      await peer(`db/scan?folder=${name}`, {});
      await eventually(async () => {
        expect((await home(`folder/errors?folder=${name}`)).errors).toBeNull();
        const album = `/var/lib/hearth/folders/household/media/${shared}/album`;
        expect(await server.run(`stat -c %a ${album}; stat -c %Y ${album}/one.mp3`)).toMatch(/750\n1577836800$/);
        expect(await inMedia(laptop, `get ${shared}/album/two.mp3 -`)).toContain('reply');
      });
    },
    list: async () => (await home('config/folders')).map((folder: { id: string }) => folder.id),
    close: () => laptop.run(`systemctl stop ${id}`),
  };
}

function apiOf(laptop: Box, url: string, key: string) {
  return async (path: string, body?: object, method = 'POST') => {
    const send = body ? ['--request', method, '--json', JSON.stringify(body)] : [];
    return JSON.parse((await curl(laptop, '--header', `X-API-Key: ${key}`, ...send, `${url}/rest/${path}`)) || 'null');
  };
}

/** Opens the settings as a browser does. */
async function readApiKey({ laptop, id, password }: Visit): Promise<string> {
  const jar = `/tmp/${id}`;
  const browse = (path: string, ...words: string[]) =>
    curl(laptop, '--cookie', jar, '--cookie-jar', jar, ...words, `${SYNCTHING}${path}`);
  await eventually(() => browse('/'));
  if (password) {
    await expect(browse('/rest/config/gui')).rejects.toThrow('403');
    await browse('/rest/noauth/auth/password', '--json', JSON.stringify({ username: 'admin', password }));
  }
  const [, name, token] = (await laptop.run(`cat ${jar}`)).match(/(CSRF-Token-\w+)\s+(\S+)/) ?? [];
  return JSON.parse(await browse('/rest/config/gui', '--header', `X-${name}: ${token}`)).apiKey;
}

async function startPeer({ laptop, directory }: Home, unit: string): Promise<void> {
  const program = join(directory, 'syncthing');
  const container = await docker('create', '--network=none', 'hearth/app-syncthing:2');
  await docker('cp', `${container}:/bin/syncthing`, program).finally(() => docker('rm', '--volumes', container));
  await laptop.copy(program, '/usr/local/bin/syncthing');
  await laptop.run(`systemd-run --unit ${unit} --uid root syncthing serve --home /root/${unit} --no-browser \
    --gui-address ${PEER} --gui-apikey ${PEER_KEY}`);
}
