/** The settings of the machine, and the state of its agent. */
import { expect, heading, test } from './browser';

test('an admin limits the system’s log and sees that the agent is silent', async ({ ownHome }) => {
  const { page, server } = await ownHome({});
  await page.goto('/advanced/machine');
  await expect(page.getByText('Hearth runs as one program')).toBeVisible();
  await page.getByLabel('Space for the system’s log').selectOption('1024');
  await expect(page.getByText('In effect')).toBeVisible();
  await server.cli('wait', 'hostfile/journal-size');
  await page.getByLabel('Space for the system’s log').selectOption('Leave it to the system');
  await expect(page.getByLabel('Space for the system’s log')).toHaveValue('');

  const status = {
    conditions: [{ type: 'AgentReady', status: 'False', reason: 'AgentUnavailable' }],
    agent: { at: new Date().toISOString(), version: '1.0', held: { version: '1.1', reason: 'it did not start' } },
  };
  await page.route('**/api/v1/nodes', (route) => route.fulfill({ json: { items: [{ status }] } }));
  await page.reload();
  await expect(heading(page)).toHaveText('Changes to this server have to wait.');
  await expect(page.getByText('Version 1.1 did not work')).toBeVisible();
});
