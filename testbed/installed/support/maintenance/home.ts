/** A server with a backup target and a second disk, and ways to observe its maintenance from outside. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, type LaunchOptions } from '../../../../ui-api/dashboard/e2e/playwright';
import { docker, WEB_IMAGE } from '../../../../ui-api/dashboard/e2e/real-machine';
import { run } from '../../../../ui-api/dashboard/e2e/server';
import { setUpBackups, withBackupDisk } from '../backups';
import type { Box } from '../box';
import { apply, type Boxes, expectStatus } from '../home';
import { setUpHome } from '../real-apps/home';

const TANK_UUID = '7b0e4d6a-9c41-48e2-907a-6b133f1c9a52';
const PROXY = 'hearth-system_caddy';

export interface Home extends Boxes {
  /** The server's IP address. */
  address: string;
}

/** The second disk is named `tank`. The server has the first version of the sample image. */
export async function withSecondDisk(options: LaunchOptions, use: (home: Home) => Promise<void>): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'hearth-tank-'));
  const tank = join(directory, 'tank');
  const setUp = async (boxes: Boxes) => {
    const { server, laptop } = boxes;
    await setUpHome(boxes, boxes.deb);
    await setUpBackups(server);
    await apply(server, 'Disk', 'tank', { uuid: TANK_UUID });
    await expectStatus(server, 'disk/tank', 'NeedsYou ApprovalRequired');
    await server.run('hearth agent approve disk/tank --yes');
    await expectStatus(server, 'disk/tank', 'Ready');
    await docker('pull', `${WEB_IMAGE}:1`);
    await server.load(`${WEB_IMAGE}:1`);
    const address = await laptop.run("getent ahostsv4 hearth.local | awk 'NR == 1 { print $1 }'");
    await use({ ...boxes, address });
  };
  try {
    await run('mkfs.ext4', ['-q', '-L', 'Tank', '-U', TANK_UUID, tank, '4G']);
    await withBackupDisk(options, 'debian-13', setUp, ['--disk', tank]);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** Makes an image that differs from another by one instruction, such as `ENV VERSION=2`. */
export function deriveImage(server: Box, base: string, name: string, instruction: string): Promise<string> {
  return server.run(`id=$(docker create ${base})
    docker commit --change '${instruction}' $id ${name}
    docker rm --volumes $id`);
}

export const readStatus = (server: Box, object: string, field: string) =>
  server.run(`hearth get ${object} -o 'jsonpath={.status.${field}}'`);

/** Returns the status of an app's running or last update. It is empty before the first one. */
export async function readUpdate(server: Box, app: string): Promise<{ phase?: string; startedAt?: string }> {
  return JSON.parse(await server.run(`hearth get app/${app} -o json`)).status.update ?? {};
}

/** Repeats the check for as long as an operation can take on a busy machine, including a boot. */
export const patiently = (check: () => Promise<unknown>) =>
  expect(check).toPass({ intervals: [1000], timeout: 5 * 60_000 });

/** Begins an update or a rollback, and returns a function that waits for its end and checks its result. */
export async function beginUpdate(server: Box, app: string, begin: () => Promise<unknown>) {
  const before = await readUpdate(server, app);
  await begin();
  return async (result: 'Succeeded' | 'RolledBack') => {
    let phase: string | undefined;
    await patiently(async () => {
      const update = await readUpdate(server, app);
      expect(update.startedAt).not.toBe(before.startedAt);
      phase = update.phase;
      expect(phase).toMatch(/^(Succeeded|RolledBack|Aborted)$/);
    });
    expect(phase).toBe(result);
  };
}

/** Returns a text that changes whenever the container restarts or is replaced. */
export const readRun = (server: Box, container: string) =>
  server.run(`docker inspect --format '{{.Id}} {{.State.StartedAt}}' ${container}`);

/** Returns a value that changes whenever Caddy restarts or loads a configuration, which starts its servers again. */
export async function readProxyLoads(server: Box): Promise<string[]> {
  const starts = await server.run(`docker logs ${PROXY} 2>&1 | grep 'server running'`);
  return [await readRun(server, PROXY), ...starts.split('\n')];
}
