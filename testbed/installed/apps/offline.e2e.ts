/** A package is pinned and saved where a registry is, and installed on a server without a way out. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '../../../ui-api/dashboard/e2e/playwright';
import { HAS_REAL_MACHINE, WEB_IMAGE } from '../../../ui-api/dashboard/e2e/real-machine';
import { BINARY, run } from '../../../ui-api/dashboard/e2e/server';
import { installHearth } from '../support/backups';
import { withBoxes } from '../support/home';
import { curl, eventually } from '../support/real-apps/home';

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 10 * 60_000 });

test('a saved app is installed without a network', { tag: ['@real', '@box', '@long'] }, ({ launchOptions }) =>
  withBoxes(launchOptions, [], async (boxes) => {
    const { server, laptop, directory } = boxes;
    const [source, folder, file] = ['source', 'notes', 'notes.tar'].map((name) => join(directory, name)) as [
      string,
      string,
      string,
    ];
    const hearth = (...words: string[]) =>
      run(BINARY, words, { ...process.env, DOCKER_HOST: process.env.HEARTH_TEST_DOCKER });
    const web = { image: `${WEB_IMAGE}:1`, ports: ['8080'], environment: { SAMPLE_NAME: 'notes' } };
    mkdirSync(source);
    writeFileSync(join(source, 'compose.yaml'), JSON.stringify({ services: { web } }));
    await hearth('import', source, '--output', folder, '--name', 'notes');
    await hearth('package', 'pin', folder);
    expect(readFileSync(join(folder, 'package.yaml'), 'utf8')).toMatch(/web:1": sha256:[0-9a-f]{64}/);
    await hearth('package', 'save', folder, file);

    await installHearth(boxes);
    await server.copy(file, '/root/notes.tar');
    await server.run('hearth install /root/notes.tar --yes --access everyone');
    await eventually(async () => expect(await curl(laptop, 'http://notes.local')).toContain('Hello from'));
  }),
);
