/** Anna completes the onboarding of Home Assistant, signs in with her browser, and adds areas over its WebSocket. */
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import { exec } from '../freeze/programs';
import { addressOf, eventually, form } from '../real-apps/home';
import { askOverWebSocket, bearer, cookiesOf, enterAsAnna, json, siteAt } from './clients';
import type { Job, Visit } from './story';

const ORIGIN = 'http://home-assistant.local';
const CLIENT = { client_id: `${ORIGIN}/` };
const ACCOUNT = { username: 'anna', password: 'chosen-by-anna' };

export async function openHomeAssistant(visit: Visit): Promise<Job> {
  const site = siteAt(visit, ORIGIN);
  const page = await enterAsAnna(visit, `${ORIGIN}/api/onboarding`);
  const cookies = await cookiesOf(page);
  const post = async (path: string, ...words: string[]) => JSON.parse(await site(path, ...cookies, ...words));
  const owner = await post('/api/onboarding/users', ...json({ ...CLIENT, ...ACCOUNT, name: 'Anna', language: 'en' }));
  const grant = form({ ...CLIENT, grant_type: 'authorization_code', code: owner.auth_code });
  const { access_token } = await post('/auth/token', ...grant);
  for (const step of ['core_config', 'analytics', 'integration'])
    await post(`/api/onboarding/${step}`, ...bearer(access_token), ...json({ ...CLIENT, redirect_uri: `${ORIGIN}/` }));
  await visit.server.run('hearth confirm-setup home-assistant');
  // The app of a phone has no cookie of Hearth.
  await eventually(() => site('/api/config', ...bearer(access_token)));

  await page.goto(ORIGIN);
  await page.locator('input[name=username]').fill(ACCOUNT.username);
  await page.locator('input[name=password]').fill(ACCOUNT.password);
  await page.keyboard.press('Enter');
  // The page learns her name over its WebSocket.
  await expect(page.locator('ha-sidebar')).toContainText('Anna', { timeout: 150_000 });
  // The open dashboard would keep the processor busy.
  await page.goto(`${ORIGIN}/robots.txt`);

  const ask = async <Result>(command: object) => {
    const messages = [
      { type: 'auth', access_token },
      { id: 1, ...command },
    ];
    const url = 'ws://home-assistant.local/api/websocket';
    const answer = await askOverWebSocket<{ result: Result }>(page, url, messages, { id: 1 });
    expect(answer).toMatchObject({ success: true });
    return answer.result;
  };
  // If it took the proxy for the visitor, the wrong passwords of one device would lock out all.
  const tokens = await ask<{ last_used_ip: string }[]>({ type: 'auth/refresh_tokens' });
  expect(new Set(tokens.map((token) => token.last_used_ip))).toEqual(new Set([await addressOf(visit.laptop)]));

  return {
    async add(name) {
      await ask({ type: 'config/area_registry/create', name, aliases: ['added'] });
    },
    async list() {
      expect(await ask({ type: 'get_config' })).toMatchObject({ state: 'RUNNING', recovery_mode: false });
      const areas = await ask<{ name: string; aliases: string[] }[]>({ type: 'config/area_registry/list' });
      return areas.filter(({ aliases }) => aliases.includes('added')).map(({ name }) => name);
    },
    // A registry that changed during the startup isn't saved for three minutes.
    waitUntilSaved: (name) =>
      expect(() =>
        exec(visit.server, 'home-assistant', 'home-assistant', `grep '"${name}"' /config/.storage/core.area_registry`),
      ).toPass({ intervals: [5000], timeout: 10 * 60_000 }),
    close: () => page.close(),
  };
}
