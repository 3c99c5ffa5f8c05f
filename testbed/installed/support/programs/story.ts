/** One program is installed, does its job, is backed up and removed with its data, and comes back. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import type { Box } from '../box';
import { type Boxes, timed } from '../home';
import { eventually, provideImage, type Session } from '../real-apps/home';

export interface Program {
  /** Of the package, and of the image `hearth/app-NAME:1`. */
  name: string;
  /** Further options of `hearth install`. */
  options?: string;
  /** Root must then approve its container. */
  hasHostNetwork?: boolean;
  /** Mosquitto is then installed first. */
  needsBroker?: boolean;
  /** The image of the shared database that it asks for. */
  database?: string;
  /** Runs before the installation. */
  prepare?(home: Boxes): Promise<unknown>;
  open(visit: Visit): Promise<Job>;
}

export interface Visit extends Boxes {
  /** Differs between the installations of one home. */
  id: string;
  /** The password that `hearth install` showed, or nothing if the first visitor chooses one. */
  password: string;
  /** That of Mosquitto, if the program needs it. */
  brokerPassword: string;
}

export interface Job extends Omit<Session, 'version'> {
  /** Waits until the entry is on disk. A frozen backup lacks what the program still has in memory. */
  waitUntilSaved?(name: string): Promise<unknown>;
}

const EXIT_NEEDS_YOU = 8;
const PATIENCE = '--timeout 15m';
let visits = 0;

export async function useAndRestore(home: Boxes, program: Program): Promise<void> {
  const { server } = home;
  const apps = program.needsBroker ? [program.name, 'mosquitto'] : [program.name];
  let job: Job | undefined;
  const expectEntries = (...names: string[]) =>
    eventually(async () => expect((await job?.list())?.sort()).toEqual(names));
  try {
    await program.prepare?.(home);
    const brokerPassword = program.needsBroker ? await install(server, { name: 'mosquitto' }) : '';
    const password = await install(server, program);
    const id = `${program.name}-${++visits}`;
    job = await timed('the first visit', () => program.open({ ...home, id, password, brokerPassword }));
    await timed('it does its job', async () => job?.add('first'));
    await expectEntries('first');
    await expectNoOutsideData(server, apps);

    await job.waitUntilSaved?.('first');
    await timed('the backup', () => server.run(`hearth backup now app/${program.name} ${PATIENCE}`));
    await expectEntries('first');
    await timed('the removal', () => remove(server, program.name));
    await timed('the restore', () => runUntilReady(server, program, `hearth backup restore app/${program.name} --yes`));
    await expectEntries('first');
    await timed('it does its job again', async () => job?.add('second'));
    await expectEntries('first', 'second');
    await expectNoOutsideData(server, apps);
  } catch (error) {
    console.log(await server.run(`set +e; hearth describe app/${apps[0]}; hearth logs app/${apps[0]} --tail 80; true`));
    throw error;
  } finally {
    await job?.close?.();
  }
  for (const app of apps) await remove(server, app);
}

/** A reconcile makes Hearth scan each container's writable layer at once. */
async function expectNoOutsideData(server: Box, apps: string[]): Promise<void> {
  for (const app of apps) {
    const containers = `$(hearth get containers -o name | grep /${app}-)`;
    await server.run(`for container in ${containers}; do hearth reconcile $container; done; sleep 5`);
    const status = await server.run(`for container in ${containers}; do hearth get $container -o json; done`);
    expect(status).toContain('containerId');
    expect(status).not.toMatch(/outsideData|filesSetAside/);
  }
}

/** Returns the first password, if the package has one. */
export async function install(server: Box, program: Omit<Program, 'open'>): Promise<string> {
  const { name, options = '', database } = program;
  const compose = readFileSync(join(import.meta.dirname, '../../../../charts/packages', name, 'compose.yaml'), 'utf8');
  await timed(`the image of ${name} is loaded`, async () => {
    await provideImage(server, name, 1, compose.match(/(?<= image: )\S+/)?.[0] ?? '');
    if (database) await provideImage(server, database.replace(/:.*/, ''), 1, database);
  });
  const output = await timed(`${name} is installed`, () =>
    runUntilReady(server, program, `hearth install ${name} --yes ${options}`),
  );
  return output.match(/^Password: +(\S+)/m)?.[1] ?? '';
}

/** Runs a command that starts the app, and returns what it prints. */
async function runUntilReady(server: Box, program: Omit<Program, 'open'>, command: string): Promise<string> {
  const { name, hasHostNetwork } = program;
  const output = await server.run(`${command} ${PATIENCE}${hasHostNetwork ? ` || [ $? = ${EXIT_NEEDS_YOU} ]` : ''}`);
  if (hasHostNetwork) {
    await eventually(async () => {
      await server.run(`hearth agent approve $(hearth get containers -o name | grep /${name}-) --yes`);
      expect(await server.run(`hearth get app/${name} -o 'jsonpath={.status.summary}'`)).toMatch(/Progressing|Ready/);
    });
  }
  await server.run(`hearth wait app/${name} ${PATIENCE}`);
  return output;
}

export async function remove(server: Box, name: string): Promise<void> {
  await server.run(`hearth uninstall ${name} --data --yes ${PATIENCE}`);
  await eventually(async () => expect(await server.run(`docker ps --all --quiet --filter name=${name}`)).toBe(''));
}
