/**
 * The server, the agent or the whole machine dies at each step of the operations during which requests wait. Requests
 * may fail then, but the app must open again by itself, and must not lose an upload that it has acknowledged.
 *
 * `--grep 'the agent'` chooses one fault, and `HEARTH_TEST_OPERATION='a backup'` chooses one operation.
 */
import { expect, test } from '../../../ui-api/dashboard/e2e/playwright';
import { HAS_REAL_MACHINE } from '../../../ui-api/dashboard/e2e/real-machine';
import type { Box } from '../support/box';
import { PATIENCE } from '../support/freeze/programs';
import { AGENT_PID, timed } from '../support/home';
import { acknowledged, Clients, duplicates, missing } from '../support/maintenance/clients';
import { beginUpdate, type Home, patiently, readStatus, withSecondDisk } from '../support/maintenance/home';
import {
  applyWitness,
  DEFINE_REACHED,
  type Declaration,
  inWitness,
  listRequests,
  listUploads,
  provideVersion,
  WITNESS,
} from '../support/maintenance/witness';
import { curl } from '../support/real-apps/home';

const LONG = { tag: ['@real', '@box', '@long'] };
const APP = `app/${WITNESS}`;
const SERVER_PID = "$(docker inspect --format '{{.State.Pid}}' hearth-server)";
/** Each round numbers its uploads from another multiple of this. */
const NUMBERS_PER_ROUND = 100_000;

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 40 * 60_000 });

interface Fault {
  /** Runs on the server at the step. */
  script: string;
  finish?(server: Box): Promise<unknown>;
}

const FAULTS: Record<string, Fault> = {
  'the server': { script: 'kill -KILL $server' },
  'the agent': { script: 'kill -KILL $agent' },
  // Cutting the power takes a moment, during which Hearth must not get past the step.
  'the machine': { script: 'kill -STOP $server $agent', finish: (server) => server.cut().then(server.boot) },
};

/** An operation that is ready to begin. */
interface Attempt {
  /** The version that runs first, and the version that starts in its place. */
  from: string;
  to: string;
  /** What runs in the end. */
  result: Declaration;
  /** The version whose data the operation sets aside on request. */
  displaced?: string;
  /** Returns a function that waits until the operation has ended. */
  begin(): Promise<() => Promise<unknown>>;
}

/** Shell conditions that become true at a step. Docker and Hearth need a moment to notice that the app has exited. */
const STEPS = {
  'requests begin to wait': () => `hearth get ${APP} -o 'jsonpath={.status.update.phase}' | grep -qx Stopping`,
  'the app is stopping': ({ from }: Attempt) => `reached ${from}-stopping`,
  'the app is stopped': ({ from }: Attempt) => `reached ${from}-stopped && sleep 0.3`,
  'the app is starting': ({ to }: Attempt) => `reached ${to}-listening`,
  'the app has become healthy': ({ to }: Attempt) => `reached ${to}-healthy`,
  'the failed version is stopped': ({ to }: Attempt) => `reached ${to}-stopped && sleep 0.3`,
  'the old version is starting again': ({ from }: Attempt) => `reached ${from}-listening`,
};
type Step = keyof typeof STEPS;

interface Operation {
  steps: Step[];
  prepare(server: Box, current: Declaration, round: number): Promise<Attempt>;
}

/** A good and a broken update begin in the same way, so only the broken one is interrupted at the first steps. */
const OPERATIONS: Record<string, Operation> = {
  'a broken update': {
    steps: [
      'requests begin to wait',
      'the app is stopped',
      'the app is starting',
      'the failed version is stopped',
      'the old version is starting again',
    ],
    prepare: (server, current, round) => prepareUpdate(server, current, `broken${round}`, 'RolledBack'),
  },
  'an update': {
    steps: ['the app is starting', 'the app has become healthy'],
    prepare: (server, current, round) => prepareUpdate(server, current, `v${round}`, 'Succeeded'),
  },
  'a manual rollback': { steps: ['the app is stopped', 'the app is starting'], prepare: prepareRollback },
  'a restart': { steps: ['the app is stopping', 'the app is starting'], prepare: prepareRestart },
  'a settings change': { steps: ['the app is stopped', 'the app is starting'], prepare: prepareSetting },
  'a backup': { steps: ['the app is stopped', 'the app is starting'], prepare: prepareBackup },
  'a move to another disk': { steps: ['the app is stopped', 'the app is starting'], prepare: prepareMove },
};

for (const [victim, fault] of Object.entries(FAULTS)) {
  test(`an app opens again after ${victim} dies at any step`, LONG, ({ launchOptions }) =>
    withSecondDisk(launchOptions, async (home) => {
      const { server } = home;
      let current: Declaration = { version: 'v0', setting: '0', storage: '' };
      let round = 0;
      await provideVersion(server, current.version);
      for (const [name, { steps, prepare }] of Object.entries(OPERATIONS)) {
        if (name !== (process.env.HEARTH_TEST_OPERATION ?? name)) continue;
        for (const step of steps) {
          // After a rollback, this declares the running version again.
          await applyWitness(server, current);
          await server.run(`hearth wait ${APP} ${PATIENCE}`);
          const attempt = await prepare(server, current, ++round);
          await timed(`${name}, when ${step}`, () => interrupt(home, attempt, step, fault, round));
          current = attempt.result;
        }
      }
      expect(round, 'rounds').toBeGreaterThan(0);
    }),
  );
}

async function interrupt(home: Home, attempt: Attempt, step: Step, fault: Fault, round: number): Promise<void> {
  const { server, laptop, address } = home;
  const firstNumber = round * NUMBERS_PER_ROUND;
  const clients = new Clients(laptop, { program: 'witness', app: WITNESS, address, count: 2, firstNumber });
  try {
    await clients.waitUntilServed();
    const trap = server.start(`server=${SERVER_PID} agent=${AGENT_PID} deadline=$(($(date +%s) + 180))
      [ $server -gt 0 ]; [ $agent -gt 0 ]
      ${DEFINE_REACHED}
      echo armed
      until ${STEPS[step](attempt)}; do
        [ "$(date +%s)" -lt $deadline ] || { echo 'the step was never reached'; exit 1; }
        sleep 0.02
      done
      ${fault.script}`);
    trap.process.stdin.end();
    await trap.waitFor(/armed/);
    const waitForEnd = await attempt.begin();
    expect(await trap.exitCode, trap.output).toBe(0);
    await fault.finish?.(server);
    await waitForEnd();
    await clients.waitUntilServed();
    await patiently(async () => expect(await getWithoutServer(home)).toBe(attempt.result.version));
  } finally {
    await clients.stop();
  }

  const requests = await listRequests(server);
  const toBroken = requests.filter(({ version }) => version?.startsWith('broken'));
  expect(toBroken, 'requests to a version that was rolled back').toEqual([]);
  expect(duplicates(requests.flatMap(({ number }) => number ?? [])), 'delivered twice').toEqual([]);
  const kept = acknowledged(clients.since().filter(({ body }) => body !== attempt.displaced));
  expect(missing(kept, await listUploads(server)), 'acknowledged but lost').toEqual([]);
}

/** Only a held app needs the server. So this also finds a stale hold whose requests the server lets pass at once. */
async function getWithoutServer({ server, laptop, address }: Home): Promise<string> {
  const pid = await server.run(`pid=${SERVER_PID}; [ $pid -gt 0 ]; kill -STOP $pid; echo $pid`);
  try {
    return await curl(laptop, '--max-time', '3', '--header', `Host: ${WITNESS}.local`, `http://${address}/page`);
  } finally {
    await server.run(`kill -CONT ${pid}`);
  }
}

async function prepareUpdate(
  server: Box,
  current: Declaration,
  version: string,
  phase: 'Succeeded' | 'RolledBack',
): Promise<Attempt> {
  await provideVersion(server, version);
  const next = { ...current, version };
  const begin = async () => {
    const expectResult = await beginUpdate(server, WITNESS, () => applyWitness(server, next));
    return async () => {
      await expectResult(phase);
      // If the version had never listened, no request could have reached it anyway.
      await patiently(() => inWitness(server, `test -e /seen/${version}-listening`));
    };
  };
  return { from: current.version, to: version, result: phase === 'Succeeded' ? next : current, begin };
}

async function prepareRollback(server: Box, current: Declaration, round: number): Promise<Attempt> {
  const update = await prepareUpdate(server, current, `v${round}`, 'Succeeded');
  const waitForUpdate = await update.begin();
  await waitForUpdate();
  const begin = async () => {
    const rollBack = () => server.run(`hearth rollback ${WITNESS} --yes --no-wait`);
    const expectResult = await beginUpdate(server, WITNESS, rollBack);
    return () => expectResult('Succeeded');
  };
  return { from: update.to, to: current.version, result: current, displaced: update.to, begin };
}

/** An operation after which the same version runs. It has ended when `check` passes and the app is ready. */
function keepVersion(
  server: Box,
  result: Declaration,
  start: () => Promise<string>,
  check: (output: string) => Promise<void>,
): Attempt {
  const begin = async () => {
    const output = await start();
    return () =>
      patiently(async () => {
        await check(output);
        expect(await readStatus(server, APP, 'summary')).toBe('Ready');
      });
  };
  return { from: result.version, to: result.version, result, begin };
}

async function prepareRestart(server: Box, current: Declaration): Promise<Attempt> {
  const readRequest = () => readStatus(server, APP, 'restartedFor');
  const before = await readRequest();
  const check = async () => expect(await readRequest()).not.toBe(before);
  return keepVersion(server, current, () => server.run(`hearth restart ${WITNESS}`), check);
}

async function prepareSetting(server: Box, current: Declaration, round: number): Promise<Attempt> {
  const next = { ...current, setting: `${round}` };
  const check = async () => expect(await inWitness(server, 'echo $SETTING')).toBe(next.setting);
  return keepVersion(server, next, () => applyWitness(server, next), check);
}

async function prepareBackup(server: Box, current: Declaration): Promise<Attempt> {
  const start = () => server.run(`hearth backup now ${APP} --no-wait -o json 2>/dev/null`);
  const check = async (output: string) =>
    expect(await readStatus(server, `backup/${JSON.parse(output).name}`, 'phase')).toBe('Succeeded');
  return keepVersion(server, current, start, check);
}

async function prepareMove(server: Box, current: Declaration): Promise<Attempt> {
  const next = { ...current, storage: current.storage ? '' : 'tank' };
  const check = async () => expect(await readStatus(server, APP, 'storage')).toBe(next.storage);
  return keepVersion(server, next, () => applyWitness(server, next), check);
}
