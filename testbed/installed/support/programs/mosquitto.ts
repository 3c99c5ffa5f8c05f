/** Anna's sensors leave messages, which Mosquitto retains. */
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import type { Box } from '../box';
import { exec } from '../freeze/programs';
import { eventually } from '../real-apps/home';
import { brokerOf } from './clients';
import type { Job, Visit } from './story';

/** Makes Mosquitto save, as it does every five minutes, and counts the saved messages that contain the word. */
export async function countSaved(server: Box, word: string): Promise<number> {
  await server.run(`kill -USR1 $(docker inspect --format '{{.State.Pid}}' \
    $(docker ps --quiet --filter label=hearth.dev/app=mosquitto))`);
  const count = `tr -c a-z '\\n' </mosquitto/data/mosquitto.db | grep -c ${word}`;
  return Number(await exec(server, 'mosquitto', 'mosquitto', count));
}

export async function openMosquitto(visit: Visit): Promise<Job> {
  await expect(brokerOf(visit, 'wrong').publish('door', 'open')).rejects.toThrow(/not authori[sz]ed/i);
  const broker = brokerOf(visit, visit.password);
  const sensors: string[] = [];

  return {
    async add(name) {
      await broker.publish(`sensors/${name}`, name, '--retain');
      sensors.push(name);
    },
    waitUntilSaved: (name) => eventually(async () => expect(await countSaved(visit.server, name)).toBeGreaterThan(0)),
    list: () => Promise.all(sensors.map((name) => broker.read(`sensors/${name}`))),
  };
}
