/** The measurements of `testbed/benches/idle-link`. */
import { setTimeout } from 'node:timers/promises';
import { expect, test } from '../../../ui-api/dashboard/e2e/playwright';
import type { Box } from '../support/box';
import { addressOf, applyAppOn, withMachines } from '../support/machines';

/** The server reads a machine for up to a quarter of an hour after a change. */
const MINUTES = 22;

async function countBytes(box: Box, server: string): Promise<[number, number]> {
  const link = await box.run(`ss --tcp --info --no-header state established dst ${server}`);
  expect(link.match(/bytes_sent/g), 'one connection').toHaveLength(1);
  return [Number(link.match(/bytes_sent:(\d+)/)?.[1]), Number(link.match(/bytes_received:(\d+)/)?.[1])];
}

test('idle-link', ({ launchOptions }) => {
  test.setTimeout(0);
  return withMachines(launchOptions, ['attic'], async ({ server, machines: { attic } }) => {
    await applyAppOn(server, 'notes', 'attic');
    await server.run('hearth wait app/notes');
    const address = await addressOf(server);
    let before = await countBytes(attic, address);
    for (let minute = 1; minute <= MINUTES; minute++) {
      await setTimeout(60_000);
      const after = await countBytes(attic, address);
      console.log(`minute ${minute}: ${after[0] - before[0]} bytes to the server, ${after[1] - before[1]} from it`);
      before = after;
    }
  });
});
