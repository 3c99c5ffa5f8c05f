/** Anna's sensors leave messages, which Mosquitto retains. */
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import { brokerOf } from './clients';
import type { Job, Visit } from './story';

export async function openMosquitto(visit: Visit): Promise<Job> {
  await expect(brokerOf(visit, 'wrong').publish('door', 'open')).rejects.toThrow(/not authori[sz]ed/i);
  const broker = brokerOf(visit, visit.password);
  const sensors: string[] = [];

  return {
    async add(name) {
      await broker.publish(`sensors/${name}`, name, '--retain');
      sensors.push(name);
    },
    list: () => Promise.all(sensors.map((name) => broker.read(`sensors/${name}`))),
  };
}
