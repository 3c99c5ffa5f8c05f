/** Other versions of Hearth, which are the same binary with other bytes. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '../../../ui-api/dashboard/e2e/browser';
import { eventually } from '../../../ui-api/dashboard/e2e/household';
import { BINARY } from '../../../ui-api/dashboard/e2e/server';
import { buildPackage } from './box';
import { type Boxes, containersOf, type Home, heals } from './home';

export const working = (suffix: string) => Buffer.concat([readFileSync(BINARY), Buffer.from(suffix)]);

export function pack({ directory }: Boxes, version: string, bytes: Buffer, build = buildPackage): Promise<string> {
  const binary = join(directory, 'hearth');
  writeFileSync(binary, bytes);
  return build(directory, version, binary).finally(() => rmSync(binary));
}

/** Ben's app runs on, and afterwards the server still repairs it. */
export async function changeVersion(home: Home, name: string, change: () => Promise<unknown>): Promise<void> {
  const diary = containersOf('diary');
  const startTime = () => home.server.run(`docker inspect --format '{{.State.StartedAt}}' ${diary}`);
  const before = await startTime();
  await heals(home, name, change);
  expect(await startTime()).toBe(before);
  await home.server.run(`docker rm --force ${diary}`);
  await eventually(startTime);
}
