/** Anna completes the setup of Zigbee2MQTT, adds groups with messages through Mosquitto, and sees them on its page. */
import { join } from 'node:path';
import { Program } from '../../../../ui-api/dashboard/e2e/host';
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import type { Boxes } from '../home';
import { addressOf, eventually } from '../real-apps/home';
import { askOverWebSocket, brokerOf, enterAsAnna } from './clients';
import type { Job, Visit } from './story';

const ORIGIN = 'http://zigbee2mqtt.local';
const STICK = '/dev/serial/by-id/usb-Zigbee_Stick-if00';
const STICK_PORT = 6638;

/** A box has no serial device to grant, so this is one like /dev/null. Anna then chooses `stick.py` on her laptop. */
export const plugInStick = ({ server }: Boxes) =>
  server.run(`mkdir -p /dev/serial/by-id; mknod /dev/ttyUSB0 c 1 3; ln -s ../../ttyUSB0 ${STICK}`);

export async function openZigbee2Mqtt(visit: Visit): Promise<Job> {
  const { server, laptop, brokerPassword: password } = visit;
  const broker = brokerOf(visit, password);
  const script = join(import.meta.dirname, 'stick.py');
  const stick = new Program('sh', ['-c', `exec ${laptop.visit} python3 '${script}' ${STICK_PORT}`]);
  await stick.waitFor(/listening/);

  const page = await enterAsAnna(visit, `${ORIGIN}/data`);
  const { settings } = await page.evaluate(async () => (await fetch('/data')).json());
  expect(settings).toMatchObject({ serial: { port: STICK }, mqtt: { user: 'home' } });
  const serial = { adapter: 'zoh', port: `tcp://${await addressOf(laptop)}:${STICK_PORT}` };
  const submit = async (body: string) => (await fetch('/submit', { method: 'POST', body })).json();
  expect(await page.evaluate(submit, JSON.stringify({ serial, mqtt: { password } }))).toMatchObject({ success: true });
  await server.run('hearth confirm-setup zigbee2mqtt');

  return {
    async add(name) {
      await eventually(async () => expect(await broker.read('zigbee2mqtt/bridge/state')).toContain('online'));
      await eventually(async () => {
        await broker.publish('zigbee2mqtt/bridge/request/group/add', name);
        expect(await broker.read('zigbee2mqtt/bridge/groups')).toContain(`"${name}"`);
      });
    },
    async list() {
      // Hearth's sign-in for an app ends with that app. Opening its page renews it.
      await page.goto(ORIGIN);
      await expect(page).toHaveTitle(/Zigbee2MQTT/);
      const url = 'ws://zigbee2mqtt.local/api';
      const groups = { topic: 'bridge/groups' };
      const { payload } = await askOverWebSocket<{ payload: { friendly_name: string }[] }>(page, url, [], groups);
      return payload.map((group) => group.friendly_name).filter((name) => name !== 'default_bind_group');
    },
    async close() {
      stick.process.stdin.end();
      await page.close();
    },
  };
}
