/** Anna lets changedetection.io watch pages on her laptop, and it notices when they change. */
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import { addressOf, eventually, form } from '../real-apps/home';
import { csrfTokenOf, json, siteAt } from './clients';
import type { Job, Visit } from './story';

const PAGES_PORT = 8001;

export async function openChangedetection(visit: Visit): Promise<Job> {
  const { server, laptop, id, password } = visit;
  // The package keeps it away from addresses at home, and a box reaches no others.
  await server.run(`hearth get app/changedetection -o 'jsonpath={.spec.compose}' >/root/${id}.yaml
    sed -i 's/^    environment:$/&\\n      ALLOW_IANA_RESTRICTED_ADDRESSES: "true"/' /root/${id}.yaml
    hearth set changedetection permissions.lan=true
    hearth upgrade changedetection --compose /root/${id}.yaml --yes --wait --timeout 15m`);
  const site = siteAt(visit, 'http://changedetection.local');
  await eventually(async () => expect(await site('/settings')).toContain('name="password"'));
  await site('/login', ...form({ csrf_token: csrfTokenOf(await site('/login')), password }));
  const key = (await site('/settings')).match(/id="api-key">(\w+)/)?.[1];
  const api = (path: string, ...words: string[]) => site(`/api/v1/${path}`, '--header', `X-Api-Key: ${key}`, ...words);
  const expectText = (watch: string, text: string) =>
    eventually(async () => expect(await api(`watch/${watch}/history/latest`)).toContain(text));

  await laptop.copy(process.env.HEARTH_TEST_BUSYBOX ?? '', '/usr/local/bin/busybox');
  await laptop.run(`mkdir /srv/${id}; systemd-run --unit ${id} busybox httpd -f -p ${PAGES_PORT} -h /srv/${id}`);
  const pages = `http://${await addressOf(laptop)}:${PAGES_PORT}/`;

  return {
    async add(name) {
      await laptop.run(`echo '<p>Sold out</p>' >/srv/${id}/${name}.html`);
      const { uuid } = JSON.parse(await api('watch', ...json({ url: `${pages}${name}.html` })));
      await expectText(uuid, 'Sold out');
      await laptop.run(`echo '<p>${name}</p>' >/srv/${id}/${name}.html`);
      await api(`watch/${uuid}?recheck=1`);
      await expectText(uuid, name);
    },
    /** The texts that it has stored last. */
    async list() {
      const watches: Record<string, { url: string }> = JSON.parse(await api('watch'));
      const own = Object.keys(watches).filter((uuid) => watches[uuid]?.url.startsWith(pages));
      return Promise.all(own.map((uuid) => api(`watch/${uuid}/history/latest`)));
    },
    close: () => laptop.run(`systemctl stop ${id}`),
  };
}
