/**
 * Backups in mode `Freeze` of programs that are being written to, and crashes while an app is frozen.
 *
 * It needs the images of `testbed/images/real-apps.sh` and `programs.sh`.
 */
import { expect } from '../../../ui-api/dashboard/e2e/playwright';
import type { Box } from '../support/box';
import { MOSQUITTO, NODE_RED, ZIGBEE2MQTT } from '../support/freeze/home-automation';
import {
  backUp,
  Client,
  declare,
  exec,
  GITEA_ON_SHARED_SERVER,
  GITEA_PACKAGE,
  GITEA_WITH_OWN_SERVER,
  HOME_ASSISTANT,
  LEDGER,
  PATIENCE,
  type Subject,
  sharedDatabase,
  variable,
} from '../support/freeze/programs';
import { AGENT_PID, type Boxes, timed } from '../support/home';
import { testWithBackups } from '../support/real-apps/fixture';
import { curl, eventually, provideImage } from '../support/real-apps/home';

const LONG = { tag: ['@real', '@box', '@long'] };
const TIMEOUT = 60 * 60_000;
const BACKUPS = Number(process.env.HEARTH_TEST_FREEZES ?? 20);

const test = testWithBackups(TIMEOUT);
test.describe.configure({ timeout: TIMEOUT });

const remove = (server: Box, app: string) => server.run(`hearth uninstall ${app} --data --yes ${PATIENCE}`);
const listRuns = (server: Box, app: string) =>
  server.run(`docker inspect --format '{{.Name}} {{.Id}} {{.State.StartedAt}} {{.State.Status}}' \
    $(docker ps --quiet --filter name=hearth_household_${app}-) | grep -v dump | sort`);

for (const [title, subject] of Object.entries({
  'a program that writes through mmap': LEDGER,
  'Gitea on the shared PostgreSQL': GITEA_ON_SHARED_SERVER,
  'Home Assistant': HOME_ASSISTANT,
  'Gitea with its own PostgreSQL': GITEA_WITH_OWN_SERVER,
  'Gitea with SQLite': GITEA_PACKAGE,
  Mosquitto: MOSQUITTO,
  'Node-RED': NODE_RED,
  Zigbee2MQTT: ZIGBEE2MQTT,
})) {
  test(`${title} keeps running, and every backup restores`, LONG, ({ home }) => freezeAndRestore(home, subject));
}

async function freezeAndRestore(home: Boxes, subject: Subject): Promise<void> {
  const [{ server, laptop }, { app }] = [home, subject];
  const credentials = await timed(`${app} is installed`, () => subject.install(home));
  const runs = await listRuns(server, app);
  const client = new Client(laptop, subject, credentials);
  const backups: { name: string; durable: number[] }[] = [];
  try {
    while (backups.length < BACKUPS) {
      let durable: number[] = [];
      // Without new durable writes, the backup would prove nothing.
      await eventually(async () => {
        const written = await client.nextWrite();
        durable = (await subject.countDurable?.(server)) ?? [written];
        expect(durable[0]).toBeGreaterThan(backups.at(-1)?.durable[0] ?? 0);
      });
      const { name, frozenMilliseconds, stoppedMilliseconds, warnings } = await backUp(server, app);
      console.log(`    ${name}: frozen for ${frozenMilliseconds} ms after ${durable} durable writes`);
      expect({ stoppedMilliseconds, warnings }).toEqual({});
      backups.push({ name, durable });
    }
    await client.nextWrite();
    expect(client.lines('failed')).toEqual([]);
    for (const count of backups.at(-1)?.durable ?? []) expect(count).toBeGreaterThan(0);
  } finally {
    await client.stop();
  }
  expect(await listRuns(server, app)).toBe(runs);
  expect(await server.run(`hearth events app/${app}`)).not.toMatch(/Drifted|StoppedFor/);
  await remove(server, app);

  const copy = subject.needsPermissions ? app : `copy-${app}`;
  const rename = copy === app ? '' : `--as ${copy}`;
  for (const { name, durable } of backups) {
    await server.run(`hearth backup restore app/${app} --backup ${name} ${rename} --yes ${PATIENCE}
      hearth wait app/${copy} ${PATIENCE}`);
    const restored = await subject.check(server, copy, credentials);
    console.log(`    ${name}: restored with ${restored} writes`);
    for (const [index, count] of durable.entries()) expect(restored[index]).toBeGreaterThanOrEqual(count);
    await remove(server, copy);
  }
  await subject.cleanUp?.(server);
}

test('a lock of the frozen app leads to a stop', LONG, async ({ home: { server } }) => {
  await provideImage(server, 'postgres', 1, 'postgres:17');
  const account = variable('HEARTH_DATABASE_DB_USER');
  const environment = { PGHOST: 'db', PGUSER: account, PGDATABASE: account, PGPASSWORD: variable('WORD') };
  const web = {
    image: 'postgres:17',
    entrypoint: ['httpd', '-f', '-p', '8080'],
    init: true,
    expose: [8080],
    environment,
  };
  await declare(server, 'locker', { services: { web } }, await sharedDatabase(server, 'locker'));
  const sql = (statement: string) => exec(server, 'locker', 'web', `psql -qAtc "${statement}"`);
  await sql('CREATE TABLE notes AS SELECT 42 AS answer');
  const holder = server.start(`docker exec hearth_household_locker-web \
    sh -c '{ echo "BEGIN; TRUNCATE notes;"; sleep 3600; } | psql'`);
  await holder.waitFor(/TRUNCATE TABLE/);
  const { stoppedMilliseconds, warnings } = await backUp(server, 'locker');
  expect(warnings?.join()).toContain('holding a lock');
  expect(stoppedMilliseconds).toBeGreaterThan(0);
  await server.run(`hearth wait app/locker ${PATIENCE}`);
  await sql('DELETE FROM notes');
  await server.run(`hearth backup restore app/locker --yes ${PATIENCE}; hearth wait app/locker ${PATIENCE}`);
  expect(await sql('SELECT answer FROM notes')).toBe('42');
  await remove(server, 'locker');
});

/** The fault happens while the app is frozen and the agent is suspended. The app must respond before the repair. */
const CRASHES: Record<string, [fault: string, repair: string]> = {
  'the agent and the server die and stay down': [
    'systemctl kill --signal KILL hearth-agent; systemctl stop hearth-agent; docker kill hearth-server',
    'systemctl start hearth-agent; docker start hearth-server',
  ],
  'the agent hangs': ['true', 'true'],
  'the agent dies together with its guard': ["systemctl kill --signal KILL 'hearth-freezer-*' hearth-agent", 'true'],
  'Docker restarts': ['kill -CONT $agent; systemctl restart docker', 'true'],
};

test('no crash leaves an app frozen', LONG, async ({ home }) => {
  const { server, laptop } = home;
  await LEDGER.install(home);
  // `.local` hostnames don't resolve while the agent is down.
  let address = '';
  await eventually(async () => {
    address = await curl(laptop, '--ipv4', '-o', '/dev/null', '-w', '%{remote_ip}', 'http://ledger.local');
  });
  const write = ['--resolve', `ledger.local:80:${address}`, '--max-time', '5', '--json', '{}', 'http://ledger.local'];
  for (const [name, [fault, repair]] of Object.entries(CRASHES)) {
    await timed(name, async () => {
      // A large open file makes the freeze long enough to catch.
      await server.run(`docker exec --detach hearth_household_ledger-web \
        sh -c 'exec 3>/data/large; head -c 100000000 /dev/zero >&3; touch /data/filled; sleep 3600'`);
      await eventually(() => exec(server, 'ledger', 'web', 'rm /data/filled'));
      const backup = await server.run(`agent=${AGENT_PID}
        id=$(docker inspect --format '{{.Id}}' hearth_household_ledger-web)
        file=$(find /sys/fs/cgroup -path "*$id*" -name freezer.state -o -path "*$id*" -name cgroup.freeze | sort | head -n 1)
        hearth backup now app/ledger --no-wait -o json 2>/dev/null
        timeout 300 sh -c "until read -r state <$file; [ \\$state = FROZEN ] || [ \\$state = 1 ]; do :; done; kill -STOP $agent"
        grep -Eqx 'FROZEN|1' $file
        { ${fault}; } >/dev/null`);
      await eventually(() => curl(laptop, ...write));
      await eventually(() => server.run(repair));
      const phase = `hearth get backup/${JSON.parse(backup).name} -o 'jsonpath={.status.phase}'`;
      await eventually(async () => expect(await server.run(phase)).toBe('Succeeded'));
      await server.run(`hearth wait app/ledger ${PATIENCE}`);
    });
  }
  await remove(server, 'ledger');
});
