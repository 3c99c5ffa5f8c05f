/** Anna copies a library into the shared media, uploads books to Calibre-Web, and puts each on a shelf. */
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import { containersOf } from '../home';
import { eventually, form, inMedia } from '../real-apps/home';
import { csrfTokenOf, siteAt } from './clients';
import type { Job, Visit } from './story';

export async function openCalibreWeb(visit: Visit): Promise<Job> {
  const { server, laptop, password } = visit;
  const site = siteAt(visit, 'http://calibre-web.local');
  const token = async (page: string) => csrfTokenOf(await site(page));
  const submit = async (path: string, fields: Record<string, string>, page = path) =>
    site(path, ...form({ csrf_token: await token(page), ...fields }));

  const library = await server.run(
    `docker exec ${containersOf('calibre-web')} cat /opt/testbed/metadata.db | gzip | base64 -w 0`,
  );
  await laptop.run(`echo ${library} | base64 -d | gunzip >/tmp/metadata.db`);
  await inMedia(laptop, 'put /tmp/metadata.db books/metadata.db');
  await eventually(() => site('/login'));
  await expect(submit('/login', { username: 'admin', password: 'admin123' })).rejects.toThrow('Wrong Username');
  await submit('/login', { username: 'admin', password });
  await submit('/admin/dbconfig', { config_calibre_dir: '/media/books' });
  await submit('/admin/ajaxconfig', { config_uploading: 'on', config_password_min_length: '8' }, '/admin/config');
  // It restarts itself at some moment after this change. Hearth's restart has a known end.
  await server.run('hearth restart app/calibre-web --wait --timeout 15m');
  await eventually(() => site('/me'));

  return {
    async add(name) {
      await laptop.run(`echo ${name} >/tmp/${name}.txt`);
      const upload = ['--form', `csrf_token=${await token('/me')}`, '--form', `btn-upload=@/tmp/${name}.txt`];
      const book = JSON.parse(await site('/upload', ...upload)).location.match(/\d+$/)?.[0];
      const shelf = (await submit('/shelf/create', { title: name })).match(
        new RegExp(`/shelf/(\\d+)"[^\n]*${name}`),
      )?.[1];
      await submit(`/shelf/add/${shelf}/${book}`, {}, '/me');
      expect(await inMedia(laptop, 'recurse; ls books')).toContain(`${name} - Unknown.txt`);
    },
    /** The texts of the books on the shelves. The shelves are the app's own data, and the books are in the folder. */
    async list() {
      const texts = [];
      for (const shelf of new Set((await site('/')).match(/\/shelf\/\d+/g))) {
        const book = (await site(shelf)).match(/(?<=href="\/book\/)\d+/)?.[0];
        texts.push(await site(`/download/${book}/txt`));
      }
      return texts;
    },
  };
}
