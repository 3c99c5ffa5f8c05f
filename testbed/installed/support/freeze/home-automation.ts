/** The packages of Mosquitto, Node-RED and Zigbee2MQTT, as subjects of the freeze test. */
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import { countSaved } from '../programs/mosquitto';
import { install, type Job, remove } from '../programs/story';
import { openZigbee2Mqtt, plugInStick } from '../programs/zigbee2mqtt';
import { form, quote } from '../real-apps/home';
import { exec, type Subject } from './programs';

const CHECK_MOSQUITTO = `mosquitto_sub -h 127.0.0.1 -u home -P "$MQTT_PASSWORD" -t 'counts/#' -W 5 2>/dev/null |
  sort -n | awk '$1 != NR { exit 1 } END { print NR }'`;

export const MOSQUITTO: Subject = {
  app: 'mosquitto',
  program: 'mosquitto',
  install: ({ server }) => install(server, { name: 'mosquitto' }),
  countDurable: async (server) => [await countSaved(server, 'counts')],
  check: async (server, copy) => [Number(await exec(server, copy, 'mosquitto', CHECK_MOSQUITTO))],
};

export const NODE_RED: Subject = {
  app: 'node-red',
  program: 'node-red',
  install: ({ server }) => install(server, { name: 'node-red' }),
  async check(server, copy, password) {
    const request = async (path: string, ...words: string[]) =>
      JSON.parse(await exec(server, copy, 'node-red', `curl -fsS ${words.map(quote).join(' ')} 127.0.0.1:1880${path}`));
    const account = { client_id: 'node-red-editor', grant_type: 'password', scope: '*', username: 'admin', password };
    const { access_token } = await request('/auth/token', ...form(account));
    const nodes: { type: string; label: string }[] = await request('/flows', '--oauth2-bearer', access_token);
    const labels = nodes.filter(({ type }) => type === 'tab').map(({ label }) => label);
    expect(labels).toEqual(labels.map((_, index) => `Room ${index + 1}`));
    return [labels.length];
  },
};

/** A group has its name in the settings, and its members in the database. */
const COUNT_GROUPS = `grep -c 'friendly_name: room-' /app/data/configuration.yaml
  grep -c '"type":"Group"' /app/data/database.db`;
let setup: Job | undefined;

export const ZIGBEE2MQTT: Subject = {
  app: 'zigbee2mqtt',
  program: 'zigbee2mqtt',
  needsPermissions: true,
  async install(home) {
    await plugInStick(home);
    const brokerPassword = await install(home.server, { name: 'mosquitto' });
    await install(home.server, { name: 'zigbee2mqtt', options: '--grant lan' });
    setup = await openZigbee2Mqtt({ ...home, id: 'frozen-zigbee2mqtt', password: '', brokerPassword });
    await setup.add('first');
    return brokerPassword;
  },
  async check(server, app) {
    const counts = await exec(server, app, 'zigbee2mqtt', COUNT_GROUPS);
    return [Math.min(...counts.split(/\s+/).map(Number))];
  },
  async cleanUp(server) {
    await setup?.close?.();
    await remove(server, 'mosquitto');
  },
};
