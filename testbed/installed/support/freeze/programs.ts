/** Real programs that are written to during their backups, and how to check their data. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Program } from '../../../../ui-api/dashboard/e2e/host';
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import type { Box } from '../box';
import { apply, type Boxes } from '../home';
import { install } from '../programs/story';
import { curl, eventually, form, provideImage, quote } from '../real-apps/home';

const GITEA = 'gitea/gitea:1.25.4-rootless';
const POSTGRES = 'postgres:17';
export const PATIENCE = '--timeout 15m';

export interface Subject {
  app: string;
  /** Its name in `client.mjs`. */
  program: 'ledger' | 'gitea' | 'home-assistant' | 'mosquitto' | 'node-red' | 'zigbee2mqtt';
  /** Installs the app in mode `Freeze`, and returns the client's credentials. */
  install(home: Boxes): Promise<string>;
  /** Counts the durable writes of the running app. Without it, every acknowledged write is durable. */
  countDurable?(server: Box): Promise<number[]>;
  /** Runs the integrity check in a restored copy of the app, and counts the writes in the same way. */
  check(server: Box, copy: string, credentials: string): Promise<number[]>;
  /** Whether it only starts with its permissions, which a copy lacks. It is then restored under its own name. */
  needsPermissions?: boolean;
  /** Removes what `install` has set up besides the app. */
  cleanUp?(server: Box): Promise<void>;
}

const read = (...path: string[]) => readFileSync(join(import.meta.dirname, ...path), 'utf8');
const numbers = (text: string) => text.split(/\s+/).map(Number);
export const variable = (name: string) => `\${${name}}`;

/** Runs a script in a service of an app. */
export const exec = (server: Box, app: string, service: string, script: string) =>
  server.run(`docker exec $(docker ps --quiet --filter label=hearth.dev/app=${app} \
    --filter label=com.docker.compose.service=${service}) sh -ec ${quote(script)}`);

export async function declare(server: Box, name: string, compose: object, spec: object = {}): Promise<void> {
  const backup = { mode: 'Freeze' };
  await apply(server, 'App', name, {
    slug: name,
    mainService: 'web',
    compose: JSON.stringify(compose),
    backup,
    ...spec,
  });
  await server.run(`hearth wait app/${name} ${PATIENCE}`);
}

/** Creates the Secret, and returns the fields of an App with a shared database whose password is in `WORD`. */
export async function sharedDatabase(server: Box, name: string, engine = 'PostgreSQL', version = 17): Promise<object> {
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name }, stringData: { word: 'sesame' } };
  await server.run(`printf %s ${quote(JSON.stringify(secret))} | hearth apply -f -`);
  return {
    values: [{ name: 'WORD', valueFrom: { secretKeyRef: { name, key: 'word' } } }],
    databases: [{ name: 'db', engine, version, password: 'WORD' }],
  };
}

export const LEDGER: Subject = {
  app: 'ledger',
  program: 'ledger',
  async install({ server }) {
    await provideImage(server, 'home-assistant', 1, 'python:3.14');
    const web = {
      image: 'python:3.14',
      entrypoint: ['python3', '/ledger.py'],
      init: true,
      expose: [8080],
      volumes: ['./data:/data'],
      configs: [{ source: 'ledger', target: '/ledger.py' }],
    };
    await declare(server, 'ledger', { services: { web }, configs: { ledger: { content: read('ledger.py') } } });
    return '';
  },
  check: async (server, copy) => numbers(await exec(server, copy, 'web', 'python3 /ledger.py check')),
};

const GITEA_REPOSITORY = '/var/lib/gitea/git/repositories/anna/notes.git';
const CHECK_GITEA = `cd ${GITEA_REPOSITORY}
  git fsck --strict --no-dangling --no-progress
  gitea doctor check --run check-db-consistency --log-file /dev/null >/tmp/doctor || { cat /tmp/doctor; false; }
  git ls-tree --name-only main | grep -v README | sort -n | awk '$1 != NR { exit 1 } END { print NR }'`;

async function declareGitea(server: Box, app: string, hasOwnServer: boolean): Promise<void> {
  await provideImage(server, 'gitea', 1, GITEA);
  await provideImage(server, 'postgres', 1, POSTGRES);
  const environment = {
    GITEA__database__DB_TYPE: 'postgres',
    GITEA__database__HOST: 'db:5432',
    GITEA__database__NAME: hasOwnServer ? 'gitea' : variable('HEARTH_DATABASE_DB_NAME'),
    GITEA__database__USER: hasOwnServer ? 'gitea' : variable('HEARTH_DATABASE_DB_USER'),
    GITEA__database__PASSWD: hasOwnServer ? 'sesame' : variable('WORD'),
    GITEA__security__INSTALL_LOCK: 'true',
  };
  const web = {
    image: GITEA,
    expose: [3000],
    environment,
    volumes: ['./data:/var/lib/gitea', './config:/etc/gitea'],
  };
  const db = {
    image: POSTGRES,
    environment: { POSTGRES_USER: 'gitea', POSTGRES_PASSWORD: 'sesame' },
    volumes: ['./postgres:/var/lib/postgresql/data'],
    healthcheck: { test: 'pg_isready -h 127.0.0.1 -U gitea', interval: '10s', start_period: '2m' },
  };
  const services = hasOwnServer
    ? { web: { ...web, depends_on: { db: { condition: 'service_healthy' } } }, db }
    : { web };
  await declare(server, app, { services }, hasOwnServer ? {} : await sharedDatabase(server, app));
}

function gitea(app: string, service: string, setUp: (server: Box) => Promise<unknown>): Subject {
  const api = (server: Box, name: string, token: string, words: string) =>
    exec(server, name, service, `curl -fsS -H 'Authorization: token ${token}' 127.0.0.1:3000/api/v1/${words}`);
  return {
    app,
    program: 'gitea',
    async install({ server }) {
      await setUp(server);
      const output = await exec(
        server,
        app,
        service,
        `gitea admin user create --username anna --email anna@example.com --password chosen-by-anna --must-change-password=false
        gitea admin user generate-access-token --username anna --scopes all --raw`,
      );
      const token = output.match(/\b[0-9a-f]{40}\b/)?.[0] ?? '';
      await api(
        server,
        app,
        token,
        `user/repos --json '{"name": "notes", "auto_init": true, "default_branch": "main"}'`,
      );
      return token;
    },
    async check(server, copy, token) {
      const output = await exec(server, copy, service, CHECK_GITEA);
      expect(output).toMatch(/^\d+$/);
      const commits = Number(output);
      const issues = JSON.parse(await api(server, copy, token, 'repos/anna/notes')).open_issues_count;
      // Each write is an issue and then a commit, so the database and the files must be from the same instant.
      expect([commits, commits + 1]).toContain(issues);
      if (issues > 0) await api(server, copy, token, `repos/anna/notes/issues/${issues}`);
      return [commits];
    },
  };
}

export const GITEA_ON_SHARED_SERVER = gitea('forge', 'web', (server) => declareGitea(server, 'forge', false));
export const GITEA_WITH_OWN_SERVER = gitea('code', 'web', (server) => declareGitea(server, 'code', true));
const packagedGitea = gitea('gitea', 'gitea', (server) => install(server, { name: 'gitea' }));
const STALE_LOCK = `${GITEA_REPOSITORY}/refs/heads/interrupted.lock`;

/** Its backups also contain the lock file of an interrupted push, which the package must remove. */
export const GITEA_PACKAGE: Subject = {
  ...packagedGitea,
  async install(home) {
    const token = await packagedGitea.install(home);
    await exec(home.server, 'gitea', 'gitea', `touch ${STALE_LOCK}`);
    return token;
  },
  async check(server, copy, token) {
    await exec(server, copy, 'gitea', `test ! -e ${STALE_LOCK}`);
    return packagedGitea.check(server, copy, token);
  },
};

const countInHomeAssistant = async (server: Box, app: string) =>
  numbers(await exec(server, app, 'home-assistant', `python3 -c ${quote(read('home-assistant.py'))}`));

export const HOME_ASSISTANT: Subject = {
  app: 'home-assistant',
  program: 'home-assistant',
  async install({ server, laptop }) {
    const image = read('../../../../charts/packages/home-assistant/compose.yaml').match(/(?<= image: )\S+/)?.[0];
    await provideImage(server, 'home-assistant', 1, image ?? '');
    await server.run(`hearth install home-assistant --yes --deny host-network ${PATIENCE}`);
    const post = async (path: string, words: string[]) =>
      JSON.parse(
        await exec(server, this.app, this.app, `curl -fsS ${words.map(quote).join(' ')} 127.0.0.1:8123${path}`),
      );
    const client = { client_id: 'http://home-assistant.local/' };
    const owner = { ...client, username: 'anna', password: 'chosen-by-anna', name: 'Anna', language: 'en' };
    const { auth_code: code } = await post('/api/onboarding/users', ['--json', JSON.stringify(owner)]);
    const { access_token } = await post('/auth/token', form({ ...client, grant_type: 'authorization_code', code }));
    await server.run('hearth confirm-setup home-assistant');
    // Its recorder writes nothing until the startup is complete.
    await expect
      .poll(
        () => curl(laptop, '--oauth2-bearer', access_token, 'http://home-assistant.local/api/config').catch(String),
        {
          intervals: [2000],
          timeout: 15 * 60_000,
        },
      )
      .toContain('"state":"RUNNING"');
    // A registry that changed during the startup isn't saved for three minutes.
    await expect(async () => expect((await countInHomeAssistant(server, this.app))[1]).toBeGreaterThan(0)).toPass({
      intervals: [5000],
      timeout: 10 * 60_000,
    });
    return access_token;
  },
  // Its recorder commits every five seconds, so an acknowledged write is not durable yet.
  countDurable: (server) => countInHomeAssistant(server, 'home-assistant'),
  check: countInHomeAssistant,
};

/** `client.mjs` on the laptop. */
export class Client extends Program {
  constructor(laptop: Box, { app, program }: Subject, credentials: string, variables = '') {
    const script = join(import.meta.dirname, 'client.mjs');
    const command = `node ${script} ${program} http://${app}.local ${quote(credentials)}`;
    super('sh', ['-c', `${variables} exec ${laptop.visit} ${command}`]);
  }

  /** The rest of each line that starts with this word. */
  lines(word: string): string[] {
    return [...this.output.matchAll(new RegExp(`^${word}:? (.*)\n`, 'gm'))].map(([, rest = '']) => rest);
  }

  /** Waits for another acknowledged write, and returns the number of all. */
  async nextWrite(): Promise<number> {
    const before = this.lines('written').length;
    await eventually(async () => expect(this.lines('written').length, this.output.slice(-500)).toBeGreaterThan(before));
    return this.lines('written').length;
  }

  async stop(): Promise<void> {
    this.process.stdin.end();
    await this.exitCode;
  }
}

export interface Item {
  frozenMilliseconds?: number;
  stoppedMilliseconds?: number;
  warnings?: string[];
}

/** Backs up one app, and returns the name of the backup with the app's result. */
export async function backUp(server: Box, app: string): Promise<Item & { name: string }> {
  const { name, status } = JSON.parse(await server.run(`hearth backup now app/${app} -o json ${PATIENCE} 2>/dev/null`));
  return { name, ...status.items[0] };
}
