/** Anna signs in to Miniflux with its form, and adds categories. */
import { expect } from '../../../ui-api/dashboard/e2e/playwright';
import { curl, eventually, form, type Session, type Visit } from './home';

const MINIFLUX = 'http://miniflux.local';
/** As in the compose file. */
const ACCOUNT = { username: 'admin', password: 'test123' };

export async function openMiniflux({ laptop, id }: Visit): Promise<Session> {
  const user = `${ACCOUNT.username}:${ACCOUNT.password}`;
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
      expect(await submit('/', '/login', ACCOUNT)).toContain('/logout');
      await submit('/category/create', '/category/save', { title });
    },
    async list() {
      const categories: { title: string }[] = await api('categories');
      return categories.map(({ title }) => title).filter((title) => title !== 'All');
    },
  };
}
