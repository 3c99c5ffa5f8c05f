/** A server on the Docker of this machine, behind a Caddy of its own. `testbed/test --machine` provides the settings. */
import { existsSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, request } from '@playwright/test';
import { reserveSlot, run, Server } from './server';

const { HEARTH_TEST_DOCKER = '', HEARTH_TEST_CADDY_IMAGE = '', HEARTH_TEST_IMAGE_PREFIX } = process.env;

export const HAS_REAL_MACHINE = HEARTH_TEST_DOCKER !== '';
/** Has the tags 1 and 2. Its page shows its environment. */
export const WEB_IMAGE = `${HEARTH_TEST_IMAGE_PREFIX}/web`;

export const docker = (...words: string[]) => run('docker', ['--host', HEARTH_TEST_DOCKER, ...words]);

export interface RealMachine {
  server: Server;
  /** Of all names in Docker. */
  prefix: string;
  httpPort: number;
  httpsPort: number;
}

/** Starts the server, calls `use`, and removes everything that was created. */
export async function withRealMachine(use: (machine: RealMachine) => Promise<void>): Promise<void> {
  const slot = await reserveSlot();
  const [prefix, httpPort, httpsPort] = [`browser${slot.index}`, slot.port + 1, slot.port + 2];
  const server = new Server(slot, [
    `--docker=${HEARTH_TEST_DOCKER}`,
    `--caddy-image=${HEARTH_TEST_CADDY_IMAGE}`,
    `--name-prefix=${prefix}`,
    `--network-pool=10.127.${slot.index * 16}.0/20`,
    `--edge-http-port=${httpPort}`,
    `--edge-https-port=${httpsPort}`,
    `--route-ports=${slot.port + 3}-${slot.port + 12}`,
  ]);
  try {
    // A killed test may have left something.
    await removeAll(prefix);
    await server.start();
    await untilServed(`http://127.0.0.1:${httpPort}/healthz`);
    await use({ server, prefix, httpPort, httpsPort });
  } finally {
    await server.kill();
    await removeAll(prefix);
    await server.remove();
  }
}

async function untilServed(url: string): Promise<void> {
  const client = await request.newContext();
  await expect(async () => expect(await client.get(url)).toBeOK()).toPass({ intervals: [200], timeout: 90_000 });
  await client.dispose();
}

async function removeAll(prefix: string): Promise<void> {
  const list = async (...words: string[]) =>
    (await docker(...words, '--quiet', `--filter=name=^/?${prefix}[-_]`)).split('\n').filter(Boolean);
  for (const id of await list('ps', '--all')) await docker('rm', '--force', '--volumes', id);
  for (const id of await list('network', 'ls')) await docker('network', 'rm', id);
  await run(join(import.meta.dirname, '../../../testbed/machine/remove-firewall-rules'), [prefix]);
  const mounts = `/run/hearth-folders/${prefix}`;
  if (!existsSync(mounts)) return;
  // It is not mounted if the server was killed early.
  await run('umount', ['--lazy', mounts]).catch(() => {});
  rmdirSync(mounts);
}
