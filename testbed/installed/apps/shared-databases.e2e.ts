/** Three Miniflux on one real PostgreSQL, Gitea on MariaDB, and a counter in Valkey. */
import { expect, test } from '../../../ui-api/dashboard/e2e/playwright';
import { setUpBackups, withBackupDisk } from '../support/backups';
import type { Box } from '../support/box';
import { apply, type Boxes, timed } from '../support/home';
import { curl, eventually, type Home, provideImage, quote, setUpHome } from '../support/real-apps/home';

const LONG = { tag: ['@real', '@box', '@long'] };
const MINIFLUX = 'miniflux/miniflux:2.3.3';
const GITEA = 'gitea/gitea:1.25.4-rootless';
const VALKEY = 'valkey/valkey:8';
const IMAGES = { miniflux: MINIFLUX, gitea: GITEA, postgres: 'postgres:17', mariadb: 'mariadb:11', valkey: VALKEY };
const PASSWORD = `it's "s3cr$t" \\ word`;

test.skip(!process.env.HEARTH_TEST_REAL_APPS, 'needs the images of `testbed/test --box` or `--long`');
test.describe.configure({ timeout: 30 * 60_000 });

for (const [docker, flags] of Object.entries({ plain: [], remapped: ['--userns-remap'] })) {
  test(`${docker} apps share database servers, and each has its own history`, LONG, ({ launchOptions }) =>
    withBackupDisk(launchOptions, 'debian-12', shareServers, flags),
  );
}

async function shareServers(home: Boxes): Promise<void> {
  const { server } = home;
  await setUpHome(home, home.deb);
  await setUpBackups(server);
  for (const [app, name] of Object.entries(IMAGES)) await provideImage(server, app, 1, name);
  const one = await timed('the first app starts the server', () => installMiniflux(home, 'one'));
  const two = await timed('the second app', () => installMiniflux(home, 'two'));
  const three = await installMiniflux(home, 'three');
  const forge = await timed('Gitea on MariaDB', () => installGitea(home));
  const count = await timed('a counter in Valkey', () => installCounter(server));
  expect(await server.run("docker ps --filter ancestor=postgres:17 --format '{{.Names}}'")).toBe(
    'hearth-system_postgresql-17',
  );
  for (const app of [one, two, forge]) await app.add('first');

  await timed('no app reaches the data of another', () => expectIsolation(server));
  await timed('nor in MariaDB', () => expectIsolationInMariaDb(server));
  await timed('a backup', () => server.run('hearth backup now --timeout 8m'));

  const stopWriting = keepWriting(three.add);
  await timed('an app is updated and rolled back', async () => {
    await provideImage(server, 'miniflux', 2, 'miniflux/miniflux:2.3.4');
    await server.run(`hearth get app/one -o 'jsonpath={.spec.compose}' | sed s/:2.3.3/:2.3.4/ >/root/one.yaml
        hearth upgrade one --compose /root/one.yaml --yes`);
    for (const app of [one, two, forge]) await app.add('second');
    await server.run('hearth rollback one --yes');
    expect([await one.list(), await two.list()]).toEqual([['first'], ['first', 'second']]);
  });
  await timed('two apps are restored from the backup', async () => {
    const counted = await count();
    await one.add('third');
    await server.run('for app in two forge; do hearth backup restore app/$app --yes; hearth wait app/$app; done');
    expect([await one.list(), await two.list(), await forge.list()]).toEqual([
      ['first', 'third'],
      ['first'],
      ['first'],
    ]);
    expect(await count()).toBeGreaterThan(counted);
  });
  await timed('a restore test', () => server.run('hearth backup restore app/one --test'));
  await timed('an app moves to a new major version', () => expectNewMajor(server));
  expect(await two.list()).toEqual(['first']);
  const written = await stopWriting();
  expect(await three.list()).toEqual(written.sort());

  await timed('the power fails', async () => {
    await server.cut().then(server.boot);
    await eventually(async () =>
      expect([await one.list(), await forge.list()]).toEqual([['first', 'third'], ['first']]),
    );
  });
  await timed('exported, an app has its database without Hearth', async () => {
    await server.run('hearth export app/one --compose /opt/one; grep -r third /opt/one; hearth wait app/one');
  });
  await timed('a server stops after its last user', async () => {
    await server.run('hearth uninstall forge --data --yes');
    await eventually(async () => expect(await server.run('docker ps --quiet --filter name=mariadb')).toBe(''));
  });
}

async function expectNewMajor(server: Box): Promise<void> {
  await provideImage(server, 'postgres', 2, 'postgres:latest');
  const major = await server.run(`docker run --rm postgres:latest sh -c 'echo $PG_MAJOR'`);
  await server.run(`docker tag postgres:latest postgres:${major}
    hearth set app/two 'databases[name=db].version=${major}'
    hearth wait app/two --timeout 6m`);
  const url = await server.run(`docker exec hearth_household_two-miniflux sh -c 'echo $DATABASE_URL'`);
  const psql = `docker run --rm --network hearth_household_two postgres:latest psql ${quote(url)} -Atc`;
  expect((await server.run(`${psql} 'show server_version_num'`)).slice(0, 2)).toBe(major);
  expect(await server.run('hearth get databases -o name | grep -c /two-'), 'the old one is kept').toBe('2');
}

/** Both apps have the same password. */
async function expectIsolationInMariaDb(server: Box): Promise<void> {
  const environment = { ACCOUNT: variable('HEARTH_DATABASE_DB_USER'), MYSQL_PWD: variable('WORD') };
  const web = { image: IMAGES.mariadb, expose: [8080], environment, command: 'httpd -f -p 8080', init: true };
  await declare(server, 'neighbour', 'MariaDB', 11, web);
  const other = await server.run('docker inspect hearth_household_forge-web | grep -Po "__USER=\\K\\w+"');
  const sql = (user: string, query: string) =>
    server.run(
      `docker exec hearth_household_neighbour-web sh -c 'mariadb -h db --skip-ssl -u ${user} -Nse "${query}"'`,
    );
  expect(await sql('$ACCOUNT', 'select 7')).toBe('7');
  for (const user of ['$ACCOUNT', other, 'root'])
    await expect(sql(user, `select name from ${other}.repository`)).rejects.toThrow('denied');
  await server.run('hearth uninstall neighbour --data --yes');
}

/** Writes twice a second. The returned function ends that, and fails if any write did. */
function keepWriting(add: (name: string) => Promise<unknown>): () => Promise<string[]> {
  let isStopped = false;
  const written: string[] = [];
  const writing = (async () => {
    while (!isStopped) {
      await add(`entry-${written.length}`);
      written.push(`entry-${written.length}`);
      await new Promise((resolve) => setTimeout(resolve, 500));
    }
  })().catch((error: unknown) => error);
  return async () => {
    isStopped = true;
    expect(await writing).toBeUndefined();
    return written;
  };
}

function entriesOf(laptop: Box, url: string, account: string, field: string) {
  return {
    add: (name: string) => curl(laptop, '--user', account, '--json', JSON.stringify({ [field]: name }), url),
    async list() {
      const entries: Record<string, string>[] = JSON.parse(await curl(laptop, '--user', account, url));
      return entries.flatMap((entry) => (entry[field] === 'All' ? [] : [entry[field]])).sort();
    },
  };
}

async function installMiniflux({ server, laptop }: Home, name: string) {
  const output = await server.run(`hearth install miniflux --name ${name} --yes --timeout 4m`);
  const app = entriesOf(
    laptop,
    `http://${name}.local/v1/categories`,
    `admin:${output.match(/^Password: +(\S+)/m)?.[1]}`,
    'title',
  );
  await eventually(app.list);
  return app;
}

async function declare(server: Box, name: string, engine: string, version: number, web: object): Promise<void> {
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name }, stringData: { word: PASSWORD } };
  await server.run(`printf %s ${quote(JSON.stringify(secret))} | hearth apply -f -`);
  await apply(server, 'App', name, {
    slug: name,
    mainService: 'web',
    compose: JSON.stringify({ services: { web } }),
    values: [{ name: 'WORD', valueFrom: { secretKeyRef: { name, key: 'word' } } }],
    databases: [{ name: 'db', engine, version, password: 'WORD' }],
  });
  await server.run(`hearth wait app/${name} --timeout 4m`);
}

const variable = (name: string) => `\${${name}}`;

async function installGitea({ server, laptop }: Home) {
  const environment = {
    GITEA__database__DB_TYPE: 'mysql',
    GITEA__database__HOST: 'db:3306',
    GITEA__database__NAME: variable('HEARTH_DATABASE_DB_NAME'),
    GITEA__database__USER: variable('HEARTH_DATABASE_DB_USER'),
    GITEA__database__PASSWD: variable('WORD'),
    GITEA__security__INSTALL_LOCK: 'true',
  };
  const volumes = ['./data:/var/lib/gitea', './config:/etc/gitea'];
  await declare(server, 'forge', 'MariaDB', 11, { image: GITEA, expose: [3000], environment, volumes });
  await server.run(`docker exec hearth_household_forge-web gitea admin user create --admin --email anna@example.com \
    --username anna --password chosen-by-anna --must-change-password=false`);
  return entriesOf(laptop, 'http://forge.local/api/v1/user/repos', 'anna:chosen-by-anna', 'name');
}

/** Returns a function that reads the count. */
async function installCounter(server: Box): Promise<() => Promise<number>> {
  const command = ['sh', '-c', 'httpd -p 8080; while sleep 1; do valkey-cli -h db incr count; done'];
  const web = { image: VALKEY, expose: [8080], environment: { REDISCLI_AUTH: variable('WORD') }, command, init: true };
  await declare(server, 'counter', 'Valkey', 8, web);
  return async () => Number(await server.run('docker exec hearth_household_counter-web valkey-cli -h db get count'));
}

/** A client in the network of one app has the passwords of both. */
async function expectIsolation(server: Box): Promise<void> {
  const [own, other] = await Promise.all(
    ['one', 'two'].map((app) => server.run(`docker exec hearth_household_${app}-miniflux sh -c 'echo $DATABASE_URL'`)),
  );
  const inOne = (command: string) =>
    server.run(`docker run --rm --network hearth_household_one postgres:17 ${command}`);
  const read = (url = '') => inOne(`psql ${quote(url)} -Atc 'select title from categories'`);
  expect(await read(own)).toContain('first');
  await expect(read(other)).rejects.toThrow('no pg_hba.conf entry');
  await expect(read(own?.replace(/@.*/, other?.match(/@.*/)?.[0] ?? ''))).rejects.toThrow('no pg_hba.conf entry');
  await expect(read('postgres://postgres@db')).rejects.toThrow('no pg_hba.conf entry');
  const addressOf = (name: string) =>
    server.run(
      `docker inspect --format '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' hearth_household_${name}`,
    );
  for (const [name, port] of [
    ['two-miniflux', 8080],
    ['counter-db', 6379],
  ] as const) {
    const address = await addressOf(name);
    expect(await inOne(`sh -c 'nc -w 2 ${address} ${port} </dev/null || echo closed'`)).toContain('closed');
  }
}
