/** The settings of the machine, and the state of its agent. */
import { expect, heading, test } from './browser';

test('an admin switches security updates on and sees that the agent is silent', async ({ ownHome }) => {
  const { page, server } = await ownHome({});
  await page.goto('/advanced/machine');
  await expect(page.getByText('Hearth runs as one program')).toBeVisible();
  await page.getByLabel('Security updates').selectOption('Install every day');
  await expect(page.getByText('In effect')).toBeVisible();
  await server.cli('wait', 'hostpackage/unattended-upgrades');
  await page.getByLabel('Security updates').selectOption('Leave it to the system');
  await expect(page.getByLabel('Security updates')).toHaveValue('');

  const status = {
    conditions: [{ type: 'AgentReady', status: 'False', reason: 'AgentUnavailable' }],
    agent: { at: new Date().toISOString(), version: '1.0', held: { version: '1.1', reason: 'it did not start' } },
  };
  await page.route('**/api/v1/nodes', (route) => route.fulfill({ json: { items: [{ status }] } }));
  await page.reload();
  await expect(heading(page)).toHaveText('Changes to this machine have to wait.');
  await expect(page.getByText('Version 1.1 did not work')).toBeVisible();
});
