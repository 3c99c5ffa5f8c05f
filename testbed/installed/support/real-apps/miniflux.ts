/** Anna signs in to Miniflux with its form, and adds categories. */
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import { containersOf } from '../home';
import { curl, eventually, form, type Session, type Visit } from './home';

const MINIFLUX = 'http://miniflux.local';

export async function openMiniflux({ server, laptop, id }: Visit): Promise<Session> {
  // Hearth has replaced the password of the compose file by a generated one.
  const password = await server.run(`docker exec ${containersOf('miniflux-miniflux')} sh -c 'echo $ADMIN_PASSWORD'`);
  const account = { username: 'admin', password };
  const user = `${account.username}:${password}`;
  const api = async (path: string, ...words: string[]) =>
    JSON.parse(await curl(laptop, '--user', user, ...words, `${MINIFLUX}/v1/${path}`));
  await eventually(() => api('me'));

  return {
    version: async () => (await api('version')).version,
    async add(title) {
      const jar = `/tmp/${id}-${title}`;
      const browse = (path: string, ...words: string[]) =>
        curl(laptop, '--location', '--cookie', jar, '--cookie-jar', jar, ...words, `${MINIFLUX}${path}`);
      const submit = async (page: string, action: string, fields: Record<string, string>) => {
        const csrf = (await browse(page)).match(/name="csrf" value="([^"]*)"/)?.[1] ?? '';
        return browse(action, '--header', `Origin: ${MINIFLUX}`, ...form({ csrf, ...fields }));
      };
      expect(await submit('/', '/login', account)).toContain('/logout');
      await submit('/category/create', '/category/save', { title });
    },
    async list() {
      const categories: { title: string }[] = await api('categories');
      return categories.map(({ title }) => title).filter((title) => title !== 'All');
    },
  };
}
