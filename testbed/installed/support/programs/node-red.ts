/** Anna deploys flows in Node-RED that pass the requests of a page on to Mosquitto. */
import { randomUUID } from 'node:crypto';
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import { eventually, form } from '../real-apps/home';
import { bearer, brokerOf, json, siteAt } from './clients';
import type { Job, Visit } from './story';

export async function openNodeRed(visit: Visit): Promise<Job> {
  const site = siteAt(visit, 'http://node-red.local');
  const broker = brokerOf(visit, visit.brokerPassword);
  await eventually(() => site('/'));
  await expect(site('/flows')).rejects.toThrow('401');
  const account = { username: 'admin', password: visit.password };
  const request = form({ client_id: 'node-red-editor', grant_type: 'password', scope: '*', ...account });
  const token = bearer(JSON.parse(await site('/auth/token', ...request)).access_token);

  return {
    async add(name) {
      await site('/flow', ...token, ...json(flowOf(name, visit.brokerPassword)));
    },
    /** A flow counts only if its message arrives, for which Node-RED has to decrypt the broker's password. */
    async list() {
      const nodes: { type: string; label: string }[] = JSON.parse(await site('/flows', ...token));
      const names = nodes.filter(({ type }) => type === 'tab').map(({ label }) => label);
      for (const name of names) {
        const message = randomUUID();
        await site(`/${name}`, '--header', 'Content-Type: text/plain', '--data', message);
        expect(await broker.read(`flows/${name}`)).toBe(message);
      }
      return names;
    },
  };
}

function flowOf(name: string, password: string) {
  const [broker, send, answer] = [`${name}-broker`, `${name}-send`, `${name}-answer`];
  const credentials = { user: 'home', password };
  // Nodes without a position would count as settings.
  const position = { x: 100, y: 100 };
  return {
    label: name,
    configs: [{ id: broker, type: 'mqtt-broker', broker: 'mosquitto.local', port: 1883, credentials }],
    nodes: [
      { id: `${name}-page`, type: 'http in', method: 'post', url: `/${name}`, wires: [[send, answer]], ...position },
      { id: send, type: 'mqtt out', broker, topic: `flows/${name}`, retain: true, wires: [], ...position },
      { id: answer, type: 'http response', wires: [], ...position },
    ],
  };
}
