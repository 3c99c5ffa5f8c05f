/** Anna pushes to Gitea over HTTP, and reads back over SSH. */
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import { run } from '../../../../ui-api/dashboard/e2e/server';
import type { Box } from '../box';
import { curl, eventually, form, quote, type Session, type Visit } from './home';

const GITEA = 'http://gitea.local';
const OWN_PASSWORD = 'chosen-by-anna';

export async function openGitea({ laptop, directory, id, password, portsHost }: Visit): Promise<Session> {
  if (!password) await submitSetupPage(laptop);
  const account = `admin:${password ?? OWN_PASSWORD}`;
  const api = async (path: string, ...words: string[]) =>
    JSON.parse(await curl(laptop, '--user', account, ...words, `${GITEA}/api/v1/${path}`));
  const folder = join(directory, id);
  const environment = `GIT_CONFIG_GLOBAL=/dev/null GIT_SSH_COMMAND='ssh -F none -i ${folder}/key -o StrictHostKeyChecking=accept-new -o UserKnownHostsFile=${folder}/hosts'`;
  // The box has no Git, so this machine's runs in its network.
  const atLaptop = (script: string) =>
    run('sh', ['-c', `cd ${folder} && no_proxy='*' ${environment} ${laptop.visit} sh -ec ${quote(script)}`]);

  await eventually(async () => expect((await api('user')).is_admin).toBe(true));
  mkdirSync(folder);
  await atLaptop('ssh-keygen -q -t ed25519 -N "" -f key');
  await api(
    'user/keys',
    '--json',
    JSON.stringify({ title: 'laptop', key: readFileSync(join(folder, 'key.pub'), 'utf8') }),
  );

  return {
    version: async () => (await api('version')).version,
    async add(name) {
      const repository = await api('user/repos', '--json', JSON.stringify({ name, private: true }));
      const url = new URL(repository.clone_url);
      [url.username = '', url.password = ''] = account.split(':');
      await atLaptop(`git init --quiet --initial-branch main ${name}; cd ${name}; echo ${name} >note; git add note
        git -c user.name=Anna -c user.email=anna@example.com commit --quiet --message Note; git push '${url}' main`);
    },
    /** Clones every repository that the database knows, so that both must agree. An empty one has an empty note. */
    async list() {
      const notes = [];
      for (let page = 1; ; page++) {
        const repositories = await api(`user/repos?page=${page}`);
        if (repositories.length === 0) return notes;
        for (const { name } of repositories) {
          const url = `ssh://git@${portsHost ?? 'gitea.local'}:2222/admin/${name}.git`;
          notes.push(await atLaptop(`rm -rf copy; git clone --quiet ${url} copy; touch copy/note; cat copy/note`));
        }
      }
    },
  };
}

/** Accepts what the page suggests, and adds the administrator. */
async function submitSetupPage(laptop: Box): Promise<void> {
  let page = '';
  await eventually(async () => {
    page = await curl(laptop, GITEA);
  });
  const inputs = page.matchAll(/<input[^>]* name="(\w+)"[^>]* value="([^"]*)"/g);
  const suggested = Object.fromEntries([...inputs].map(([, name, value]) => [name, value]));
  expect(suggested).toMatchObject({ db_type: 'postgres', db_host: 'db:5432' });
  const entered = {
    // In a browser, a script of the page enters these two.
    app_url: `${GITEA}/`,
    domain: 'gitea.local',
    admin_name: 'admin',
    admin_email: 'anna@example.com',
    admin_passwd: OWN_PASSWORD,
    admin_confirm_passwd: OWN_PASSWORD,
  };
  const answer = await curl(laptop, ...form({ ...suggested, ...entered }), GITEA);
  expect(answer.match(/flash-error.*?<\/div>/s)?.[0]).toBeUndefined();
}
