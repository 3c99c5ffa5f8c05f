/** Gitea with its own PostgreSQL. An upload is an attachment: a row in the database, and a file. */
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import type { Box } from '../box';
import { exec, PATIENCE } from '../freeze/programs';
import { apply } from '../home';
import { provideImage } from '../real-apps/home';
import { deriveImage } from './home';

export const FORGE = 'forge';
export const IMAGES = {
  old: 'gitea/gitea:1.25.4-rootless',
  new: 'gitea/gitea:1.25.5-rootless',
  /** The new version, which serves requests but never passes its health check. */
  broken: 'gitea/gitea:1.25.5-broken',
};
const LOCAL_API = '127.0.0.1:3000/api';

/** Returns the Compose file. */
export function composeGitea(image: string, pageSize: number): string {
  const web = {
    image,
    expose: [3000],
    environment: {
      GITEA__database__DB_TYPE: 'postgres',
      GITEA__database__HOST: 'db:5432',
      GITEA__database__NAME: 'gitea',
      GITEA__database__USER: 'gitea',
      GITEA__database__PASSWD: 'sesame',
      GITEA__security__INSTALL_LOCK: 'true',
      GITEA__api__DEFAULT_PAGING_NUM: `${pageSize}`,
    },
    volumes: ['./data:/var/lib/gitea', './config:/etc/gitea'],
    healthcheck: { test: `! env | grep -q ^BROKEN= && curl -fsS ${LOCAL_API}/healthz`, interval: '5s', retries: 10 },
    depends_on: { db: { condition: 'service_healthy' } },
  };
  const db = {
    image: 'postgres:17',
    environment: { POSTGRES_USER: 'gitea', POSTGRES_PASSWORD: 'sesame' },
    volumes: ['./postgres:/var/lib/postgresql/data'],
    healthcheck: { test: 'pg_isready -h 127.0.0.1 -U gitea', interval: '5s', start_period: '2m' },
  };
  return JSON.stringify({ services: { web, db } });
}

/** Declares the app, without waiting for it. */
export function applyGitea(server: Box, image: string, pageSize: number): Promise<string> {
  return apply(server, 'App', FORGE, {
    slug: FORGE,
    mainService: 'web',
    compose: composeGitea(image, pageSize),
    backup: { mode: 'Stop' },
    healthDeadlineSeconds: 90,
  });
}

/** Installs the old version with one issue for each client, and returns Anna's token. */
export async function installGitea(server: Box, pageSize: number, clients: number): Promise<string> {
  await provideImage(server, 'postgres', 1, 'postgres:17');
  await provideImage(server, 'gitea', 1, IMAGES.old);
  await provideImage(server, 'gitea', 2, IMAGES.new);
  await deriveImage(server, IMAGES.new, IMAGES.broken, 'ENV BROKEN=1');
  await applyGitea(server, IMAGES.old, pageSize);
  await server.run(`hearth wait app/${FORGE} ${PATIENCE}`);
  const account = '--username anna --email anna@example.com --password chosen-by-anna --must-change-password=false';
  await inGitea(server, `gitea admin user create ${account}`);
  const output = await inGitea(server, 'gitea admin user generate-access-token --username anna --scopes all --raw');
  const token = output.match(/\b[0-9a-f]{40}\b/)?.[0] ?? '';
  const post = (path: string, body: string) =>
    inGitea(server, `curl -fsS -H 'Authorization: token ${token}' --json '${body}' ${LOCAL_API}/v1/${path}`);
  await post('user/repos', '{"name": "notes"}');
  for (let client = 0; client < clients; client++) await post('repos/anna/notes/issues', '{"title": "Uploads"}');
  return token;
}

const inGitea = (server: Box, script: string) => exec(server, FORGE, 'web', script);

/** Requests a path of the API inside the container, which bypasses the proxy. */
export const getLocally = (server: Box, path: string) => inGitea(server, `curl -fsS ${LOCAL_API}/v1/${path}`);

/** Returns the number of each attachment in the database, and checks that its file has that upload's content. */
export async function listUploads(server: Box): Promise<number[]> {
  const query = `psql -h 127.0.0.1 -U gitea -qAtc 'SELECT uuid, name FROM attachment'`;
  const rows = await exec(server, FORGE, 'db', `PGPASSWORD=sesame ${query}`);
  const search = `find /var/lib/gitea -path '*/attachments/*' -type f -exec grep -H '^upload ' {} +`;
  const files = [...(await inGitea(server, search)).matchAll(/\/([0-9a-f-]{36}):upload (\d+)$/gm)];
  const names = new Map(files.map(([, uuid, number]) => [uuid, `${number}.txt`]));
  const attachments = rows.split('\n').map((row) => row.split('|'));
  const damaged = attachments.filter(([uuid, name]) => names.get(uuid) !== name);
  expect(damaged, 'attachments without their file').toEqual([]);
  return attachments.map(([, name = '']) => Number.parseInt(name, 10));
}
