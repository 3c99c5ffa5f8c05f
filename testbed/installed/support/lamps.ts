/** A Git-managed app whose LAN access must stay blocked during the upgrade from the last release. */
import { expect } from '../../../ui-api/dashboard/e2e/browser';
import { eventually } from '../../../ui-api/dashboard/e2e/household';
import { WEB_IMAGE } from '../../../ui-api/dashboard/e2e/real-machine';
import type { Box } from './box';
import { CA_FILE, type GitServer } from './git-server';
import { containersOf, expectStatus } from './home';

const compose = JSON.stringify({ services: { web: { image: `${WEB_IMAGE}:1`, expose: [8080] } } });
const LAMPS = { apiVersion: 'hearth.dev/v1', kind: 'App', metadata: { name: 'lamps' }, spec: { compose } };

const commit = (gitea: GitServer, file: string, text: string) =>
  gitea.post(`repos/anna/homelab/contents/${file}`, { content: btoa(text) });

export async function addLampsFromGit(server: Box, gitea: GitServer): Promise<void> {
  await gitea.start();
  await commit(gitea, 'lamps.yaml', JSON.stringify(LAMPS));
  const { sha1 } = await gitea.post('users/anna/tokens', { name: 'server', scopes: ['read:repository'] });
  await server.run(`echo ${sha1} | hearth git connect ${gitea.httpsUrl} --name homelab --token --ca-file ${CA_FILE} ||
    hearth agent approve gitsource/homelab --yes`);
  await expectStatus(server, 'app/lamps', 'Ready');
}

/** Checks that the app cannot reach the LAN, even after a new commit. Gitea acts as a device on the LAN. */
export async function expectLampsBlocked(server: Box, gitea: GitServer): Promise<void> {
  const { origin, host } = new URL(gitea.httpsUrl);
  await commit(gitea, `${Date.now()}.txt`, 'A new commit applies every manifest again.');
  await server.run('hearth git sync');
  const connection =
    server.run(`nsenter --net --target $(docker inspect --format '{{.State.Pid}}' ${containersOf('lamps')}) \
    curl --silent --fail --max-time 5 --cacert ${CA_FILE} ${origin}/api/healthz`);
  await expect(connection).rejects.toThrow();
  await eventually(async () => expect(await server.run('hearth why lamps')).toContain(`${host}/tcp`));
}
