/** Real Gitea with PostgreSQL, as a project of Docker Compose in a box. */
import { realpathSync } from 'node:fs';
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import type { Box } from '../box';
import { addressOf, curl, eventually, type Home, provideImage, quote } from './home';

const { HEARTH_TEST_REAL_APPS, HEARTH_COMPOSE_PROGRAM = '' } = process.env;
export const HAS_COMPOSE = Boolean(HEARTH_TEST_REAL_APPS && HEARTH_COMPOSE_PROGRAM);
export const PROJECT = '/opt/forge';
const ACCOUNT = 'anna:chosen-by-anna';

const FILES = {
  'compose.yaml': `services:
  server:
    image: gitea/gitea:1.25.4-rootless
    restart: always
    depends_on:
      db: { condition: service_healthy }
    environment:
      GITEA__database__DB_TYPE: postgres
      GITEA__database__HOST: db:5432
      GITEA__database__NAME: gitea
      GITEA__database__USER: gitea
      GITEA__database__PASSWD: \${DB_PASSWORD}
      GITEA__security__INSTALL_LOCK: "true"
    volumes: [./data:/var/lib/gitea]
  db:
    image: postgres:17
    restart: unless-stopped
    environment: { POSTGRES_USER: gitea, POSTGRES_PASSWORD_FILE: /run/secrets/password }
    secrets: [password]
    volumes: [rows:/var/lib/postgresql/data]
    healthcheck: { test: "pg_isready -h 127.0.0.1 -U gitea", interval: 2s, retries: 60 }
volumes: { rows: {} }
secrets:
  password: { file: ./password }`,
  'compose.override.yaml': `services:
  server:
    ports: ["3030:3000"]
    environment: { GITEA__ui__EXPLORE_PAGING_NUM: "7", GITEA__api__MAX_RESPONSE_ITEMS: "77" }`,
  '.env': "DB_PASSWORD='s3cr$t word'",
  password: 's3cr$t word',
};

/** Every row, as a statement. Gitea rewrites the excluded tables at each start. */
export async function dump(server: Box, app = 'forge'): Promise<string[]> {
  const text = await server.run(`docker exec $(docker ps --quiet --filter name=${app}-db) \\
    pg_dump --username gitea --data-only --inserts --exclude-table '(app_state|system_setting)' gitea`);
  const rows = text.split('\n').filter((line) => line.startsWith('INSERT'));
  expect(rows.length).toBeGreaterThan(60);
  return rows;
}

export async function provideCompose(server: Box): Promise<void> {
  await server.copy(realpathSync(HEARTH_COMPOSE_PROGRAM), '/usr/local/bin/docker-compose');
  await server.run('chmod +x /usr/local/bin/docker-compose');
}

/** Who has started each running container of Gitea and its database. */
export async function running(server: Box, app = 'forge'): Promise<string[]> {
  const names = await server.run(`docker ps --filter name=${app} --format '{{.Names}}'`);
  return names.split('\n').map((name) => (name.startsWith('hearth') ? 'hearth' : 'compose'));
}

export async function startProject({ server, laptop }: Home) {
  await provideImage(server, 'gitea', 1, 'gitea/gitea:1.25.4-rootless');
  await provideImage(server, 'postgres', 1, 'postgres:17');
  await provideCompose(server);
  const writes = Object.entries(FILES).map(([name, text]) => `printf '%s\\n' ${quote(text)} >${name}`);
  await server.run(`install -d -o 1000 -g 1000 ${PROJECT}/data; cd ${PROJECT}
    ${writes.join('\n')}
    docker-compose up --detach`);
  const address = await addressOf(server);
  const api = async (path: string, ...words: string[]) =>
    JSON.parse(await curl(laptop, '--user', ACCOUNT, ...words, `http://${address}:3030/api/v1/${path}`));
  const addIssue = (title: string) => api('repos/anna/notes/issues', '--json', JSON.stringify({ title }));
  await eventually(() => curl(laptop, `http://${address}:3030/api/healthz`));
  await server.run(`docker exec forge-server-1 gitea admin user create --admin --email anna@example.com \
    --username ${ACCOUNT.replace(':', ' --password ')} --must-change-password=false`);
  await api('user/repos', '--json', JSON.stringify({ name: 'notes', auto_init: true, readme: 'Default' }));
  for (let number = 1; number <= 20; number++) await addIssue(`Issue ${number}`);
  /** The issues are in the database, and the file is in Git. */
  const rows = async () => {
    const issues: { id: number; title: string }[] = await api('repos/anna/notes/issues?limit=50');
    return JSON.stringify([
      issues.map(({ id, title }) => [id, title]),
      (await api('repos/anna/notes/contents/README.md')).sha,
    ]);
  };
  return { api, addIssue, rows };
}
