/** Anna creates the owner of n8n, and publishes workflows that answer a webhook with a password. */
import { randomUUID } from 'node:crypto';
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import { curl, eventually } from '../real-apps/home';
import { cookiesOf, enterAsAnna, json, siteAt } from './clients';
import type { Job, Visit } from './story';

const OWNER = { email: 'anna@example.com', firstName: 'Anna', lastName: 'Example', password: 'Chosen-by-anna-1' };
const CALLER = { user: 'doorbell', password: 'ding-dong' };

export async function openN8n(visit: Visit): Promise<Job> {
  const site = siteAt(visit, 'http://n8n.local');
  const rest = async (path: string, body?: object) =>
    JSON.parse(await site(`/rest/${path}`, ...(body ? json(body) : []))).data;
  const page = await enterAsAnna(visit, 'http://n8n.local/healthz');
  await site('/rest/owner/setup', ...(await cookiesOf(page)), ...json(OWNER));
  await page.close();
  await visit.server.run('hearth confirm-setup n8n');
  await eventually(() => rest('login'));
  const { urlBaseWebhook } = await rest('settings');
  expect(urlBaseWebhook).toBe('http://n8n.local/');
  const { id, name } = await rest('credentials', { name: 'Doorbell', type: 'httpBasicAuth', data: CALLER });

  return {
    async add(path) {
      const workflow = await rest('workflows', workflowOf(path, { httpBasicAuth: { id, name } }));
      await rest(`workflows/${workflow.id}/activate`, { versionId: workflow.versionId });
    },
    /** The answers of the webhooks. To check the password, n8n needs the key with which it has encrypted it. */
    async list() {
      const workflows: { name: string }[] = await rest('workflows');
      const call = (path: string) =>
        curl(
          visit.laptop,
          '--user',
          `${CALLER.user}:${CALLER.password}`,
          `${urlBaseWebhook}webhook/${path}?say=${path}`,
        );
      return Promise.all(workflows.map(async ({ name }) => JSON.parse(await call(name)).said));
    },
  };
}

function workflowOf(path: string, credentials: object) {
  const node = (name: string, type: string, typeVersion: number, parameters: object) => ({
    id: randomUUID(),
    name,
    type: `n8n-nodes-base.${type}`,
    typeVersion,
    position: [0, 0],
    parameters,
  });
  const webhook = node('Webhook', 'webhook', 2, { path, authentication: 'basicAuth', responseMode: 'lastNode' });
  const answer = node('Answer', 'set', 3.4, { mode: 'raw', jsonOutput: '={ "said": "{{ $json.query.say }}" }' });
  return {
    name: path,
    nodes: [{ ...webhook, webhookId: randomUUID(), credentials }, answer],
    connections: { Webhook: { main: [[{ node: 'Answer', type: 'main', index: 0 }]] } },
    settings: {},
  };
}
