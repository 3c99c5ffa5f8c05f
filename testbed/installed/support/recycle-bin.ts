/** The packaged agent hides a share's recycle bin from an app that runs as root. */

import { expect } from '../../../ui-api/dashboard/e2e/browser';
import { eventually } from '../../../ui-api/dashboard/e2e/household';
import type { Box } from './box';
import { applyApp } from './home';

const APP = '$(docker ps --quiet --filter name=shelf)';
const FOLDERS = JSON.stringify([{ folder: 'media', path: '/media' }]);

export async function expectBinHiddenFromApp(server: Box): Promise<void> {
  await applyApp(server, 'shelf');
  await server.run(`hearth set app/shelf 'permissions.folders=${FOLDERS}' --wait
      hearth share media/books --write ben; hearth wait share/books`);
  const started = () => server.run(`docker inspect --format {{.State.StartedAt}} ${APP}`);
  const before = await started();
  await server.run('echo text >/root/a.txt; hearth files upload /root/a.txt books; hearth files delete books/a.txt');
  const listBin = () => server.run(`docker exec ${APP} ls -A '/media/books/#recycle'`);
  await eventually(async () => expect(await listBin()).toBe(''));
  expect(await started()).toBe(before);

  await server.run(`docker restart ${APP}`);
  expect(await listBin()).toBe('');
  await server.run('hearth files restore books/a.txt');
  expect(await server.run(`docker exec ${APP} cat /media/books/a.txt`)).toBe('text');
}
