/** Real Gitea moves from Docker Compose to a converted repository, where it is renamed and gets a scheduled dump. */
import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import type { Box } from '../support/box';
import { GitServer } from '../support/git-server';
import { timed, withBoxes } from '../support/home';
import { dump, HAS_COMPOSE, PROJECT, running, startProject } from '../support/real-apps/compose-project';
import { eventually, quote, setUpHome } from '../support/real-apps/home';

const REPOSITORY = '/root/homelab';
const MANIFEST = 'apps/forge/app.yaml';
const DUMP_FILE = '/var/lib/postgresql/data/dump.sql';
const DUMP = `PGPASSWORD=$(cat /run/secrets/password) pg_dump --host db --username gitea gitea >${DUMP_FILE}`;

/** Changes the repository, checks it as CI would, pushes, and waits until the commit is applied and healthy. */
const push = (server: Box, change: string) =>
  server.run(`cd ${REPOSITORY}; rm -rf /tmp/base; cp -r . /tmp/base
    ${change}
    hearth test . --base /tmp/base --strict
    git commit --quiet --all --message Change; git push --quiet origin main; hearth git wait $(git rev-parse HEAD)`);

test.skip(!HAS_COMPOSE, 'needs `testbed/test --long --part gitops`');
test.describe.configure({ timeout: 20 * 60_000 });

test('a Compose project moves to Git with its data', { tag: ['@real', '@box', '@long'] }, ({ launchOptions }) =>
  withBoxes(launchOptions, ['--git'], async (home) => {
    const { server } = home;
    const remote = new GitServer(server);
    try {
      await remote.start();
      await setUpHome(home, home.deb);
      const gitea = await timed('Gitea runs under Compose', () => startProject(home));
      const issues = await gitea.rows();
      const rows = await dump(server);
      const expectAllData = async (app: string) => {
        expect(await running(server, app)).toEqual(['hearth', 'hearth']);
        await eventually(async () => expect(await gitea.rows()).toBe(issues));
        const now = new Set(await dump(server, app));
        expect(rows.filter((row) => !now.has(row))).toEqual([]);
      };

      await timed('the project is converted, and its data is taken over', () => convert(server));
      await expectAllData('forge');
      await timed('the repository is connected', () => connect(server, remote));
      await expectAllData('forge');
      await timed('a commit renames the app', () => rename(server));
      await expectAllData('code');
      await timed('a commit schedules a dump', () => scheduleDump(server));
      await expectAllData('code');
    } finally {
      await remote.remove();
    }
  }),
);

async function convert(server: Box): Promise<void> {
  const recipient = (await server.run('hearth git keys show')).match(/age1\w+/)?.[0];
  const report = await server.run(`hearth import ${PROJECT} --to-repository ${REPOSITORY} --recipient ${recipient}`);
  expect(report).toMatch(/forge +Converted/);
  expect(await server.run(`grep --recursive s3cr ${REPOSITORY} || true`)).toBe('');
  await server.run(`hearth test ${REPOSITORY} --strict`);
  const takeOver = `${report.match(/hearth import --running .*/)?.[0]} --yes`;
  await server.run(`${takeOver} || { hearth agent approve import/forge --yes; ${takeOver}; }`);
  const diff = () => server.run(`hearth diff -f ${REPOSITORY}/${MANIFEST} || true`);
  expect(await diff()).toContain('./server-etc-gitea would no longer be mounted at /etc/gitea');
  await server.run(`echo '    - ./server-etc-gitea:/etc/gitea' >>${REPOSITORY}/apps/forge/compose.yaml`);
  expect(await diff()).not.toContain('refused');
}

async function connect(server: Box, remote: GitServer): Promise<void> {
  const key = await server.run(
    "ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519; cat /root/.ssh/id_ed25519.pub",
  );
  await remote.post('user/keys', { title: 'workstation', key });
  await server.run(`git config --global user.name Anna; git config --global user.email anna@example.org
    git config --global core.sshCommand 'ssh -o StrictHostKeyChecking=accept-new'
    cd ${REPOSITORY}; git init --quiet --initial-branch main; git remote add origin ${remote.sshUrl}
    git add --all; git commit --quiet --message Convert; git push --quiet origin main
    hearth git connect ${remote.sshUrl} </dev/null || hearth agent approve gitsource/homelab --yes
    hearth git sync || true`);
  const deployKey = await server.run("hearth get gitsource/homelab -o 'jsonpath={.status.publicKey}'");
  await remote.post('repos/anna/homelab/keys', { title: 'server', key: deployKey, read_only: true });
  await server.run(
    `cd ${REPOSITORY}; hearth git sync || true; hearth git adopt --yes; hearth git wait $(git rev-parse HEAD)`,
  );
}

async function rename(server: Box): Promise<void> {
  const uid = (app: string) => server.run(`hearth get app/${app} -o 'jsonpath={.metadata.uid}'`);
  const before = await uid('forge');
  const renamed = String.raw`s|^  name: forge$|  name: code\n  annotations: { hearth.dev/renamed-from: forge }|`;
  await push(server, `sed --in-place ${quote(renamed)} ${MANIFEST}`);
  expect(await uid('code')).toBe(before);
  expect(await server.run('docker ps --all --quiet --filter name=hearth_household_forge')).toBe('');
}

async function scheduleDump(server: Box): Promise<void> {
  const schedule = await server.run("date --date '90 seconds' '+%-M %-H * * *'");
  const schedules = [{ name: 'dump', schedule, service: 'db', command: ['sh', '-c', DUMP] }];
  await push(server, `echo ${quote(`  schedules: ${JSON.stringify(schedules)}`)} >>${MANIFEST}`);
  await eventually(async () => expect(await server.run('hearth schedule list code')).toContain('Succeeded'));
  expect(await server.run(`docker exec hearth_household_code-db cat ${DUMP_FILE}`)).toContain('Issue 20');
}
