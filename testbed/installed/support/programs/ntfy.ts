/** Anna sends messages to a topic of ntfy, and reads them. */
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import { eventually } from '../real-apps/home';
import { siteAt } from './clients';
import type { Job, Visit } from './story';

export async function openNtfy(visit: Visit): Promise<Job> {
  const ntfy = siteAt(visit, 'http://ntfy.local');
  const account = ['--user', `admin:${visit.password}`];
  await eventually(() => ntfy('/v1/health'));
  await expect(ntfy('/washing', '--data', 'from a stranger')).rejects.toThrow('403');

  return {
    /** A phone keeps its subscription open, so the proxy must pass on each line at once. */
    async add(name) {
      const phone = visit.laptop.start(
        `timeout 60 curl --silent --no-buffer ${account.join(' ')} http://ntfy.local/washing/json`,
      );
      await phone.waitFor(/"event":"open"/);
      await ntfy('/washing', ...account, '--data', name);
      await phone.waitFor(new RegExp(`"message":"${name}"`));
    },
    list: async () =>
      (await ntfy('/washing/json?poll=1&since=all', ...account)).split('\n').map((line) => JSON.parse(line).message),
  };
}
