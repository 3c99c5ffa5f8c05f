/** Anna signs in to Homebridge and adds accounts, while her laptop reaches the bridge as an iPhone would. */
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import { curl, eventually } from '../real-apps/home';
import { bearer, json, siteAt } from './clients';
import type { Job, Visit } from './story';

export async function openHomebridge(visit: Visit): Promise<Job> {
  const site = siteAt(visit, 'http://homebridge.local');
  const account = { username: 'admin', password: visit.password };
  const api = async (path: string, ...words: string[]) => {
    const { access_token } = JSON.parse(await site('/api/auth/login', ...json(account)));
    return JSON.parse(await site(`/api/${path}`, ...bearer(access_token), ...words));
  };
  await eventually(() => site('/'));
  await expect(site('/api/setup-wizard/get-setup-wizard-token')).rejects.toThrow('403');
  const { bridge } = await api('config-editor');

  return {
    add: (name) => api('users', ...json({ name, username: name, password: 'chosen-by-anna', admin: false })),
    async list() {
      // With another identity, every iPhone would have to pair again.
      expect((await api('config-editor')).bridge).toEqual(bridge);
      expect(await curl(visit.laptop, `http://hearth.local:${bridge.port}/accessories`)).toContain(bridge.username);
      const users: { name: string; admin: boolean }[] = await api('users');
      return users.filter(({ admin }) => !admin).map(({ name }) => name);
    },
  };
}
