/** Commands in an app of the installed package, where they pass through the proxy and the gate. */
import { expect } from '../../../ui-api/dashboard/e2e/browser';
import { DASHBOARD, eventually, press } from '../../../ui-api/dashboard/e2e/household';
import { t } from '../../../ui-api/dashboard/e2e/texts';
import type { Box } from './box';
import { AGENT_PID, containersOf, type Home } from './home';

/** Far less than `yes` prints in the time of the test, and more than allocators take by themselves. */
const MAX_GROWTH_KIB = 8 * 1024;

export async function useTerminal({ server, ben }: Home): Promise<void> {
  await ben.goto(`${DASHBOARD}/apps/ben/diary/terminal`);
  await press(ben, t.details.terminal.open);
  await expect(ben.locator('.xterm-rows')).toContainText(/[$#]/);
  await ben.keyboard.type("printf '\\033[38;2;200;90;0m%s\\033[0m\\n' $((6 * 7)); sleep 4711\n");
  await expect(ben.locator('.xterm-rows').getByText('42', { exact: true })).toBeVisible();
  await eventually(() => server.run(`docker top ${containersOf('diary')} | grep 'sleep 4711'`));
  await ben.goto(DASHBOARD);
  await expectEnded(server, 'sleep 4711');
  expect(await server.run('hearth history diary -n ben')).toContain('sh in ');

  const memory = `awk '/^RssAnon/ { sum += $2 } END { print sum }' /proc/${AGENT_PID}/status \
    /proc/$(docker inspect --format {{.State.Pid}} hearth-server)/status`;
  const before = Number(await server.run(memory));
  // The reader takes 50 MB, and then nothing.
  const during = await server.run(
    `{ hearth exec diary -n ben -- yes </dev/null || true; } | { head -c 50M >/dev/null; sleep 2; ${memory}; }`,
  );
  expect(Number(during) - before).toBeLessThan(MAX_GROWTH_KIB);
  await expectEnded(server, 'yes');
}

function expectEnded(server: Box, command: string): Promise<void> {
  return eventually(async () => expect(await server.run(`docker top ${containersOf('diary')}`)).not.toContain(command));
}
