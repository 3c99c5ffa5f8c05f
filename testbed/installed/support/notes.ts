/** An app with PHP and PostgreSQL, which keeps notes in its database and the last one in a file. */
import { expect } from '../../../ui-api/dashboard/e2e/browser';
import { eventually } from '../../../ui-api/dashboard/e2e/household';
import { docker } from '../../../ui-api/dashboard/e2e/real-machine';
import type { Box } from './box';
import { apply } from './home';

const PHP = `${process.env.HEARTH_TEST_IMAGE_PREFIX}/php`;
const POSTGRES = `${process.env.HEARTH_TEST_IMAGE_PREFIX}/postgres`;
const GET = 'curl --fail --no-progress-meter --max-time 5 http://notes.local/';

/** Built once, because an app that is restored in another box needs the exact build that it last ran. */
let secondVersion: Promise<unknown> | undefined;

async function buildSecondVersion(): Promise<void> {
  const first = (await docker('create', `${PHP}:1`)).trim();
  await docker('commit', '--change', 'ENV TITLE="version 2"', first, `${PHP}:2`);
  await docker('rm', '--volumes', first);
}

/** A box reaches no registry. The second version differs from the first in its title. */
export async function provideNotes(server: Box): Promise<void> {
  for (const image of [`${PHP}:1`, `${POSTGRES}:1`]) await docker('pull', image).then(() => server.load(image));
  secondVersion ??= buildSecondVersion();
  await secondVersion;
  await server.load(`${PHP}:2`);
}

/** `migration` is a script that must succeed before the app starts. */
export function applyNotes(server: Box, version: number, migration?: string): Promise<string> {
  const files = { image: `${PHP}:${version}`, volumes: ['./html:/var/www/html'] };
  const services = {
    web: {
      ...files,
      expose: [80],
      environment: { DATABASE_URL: 'postgres://postgres:secret@db' },
      depends_on: migration && { migrate: { condition: 'service_completed_successfully' } },
    },
    migrate: migration && { ...files, restart: 'no', command: ['sh', '-ec', `cd /var/www/html; ${migration}`] },
    db: {
      image: `${POSTGRES}:1`,
      environment: { POSTGRES_PASSWORD: 'secret' },
      volumes: ['./db:/var/lib/postgresql/data'],
    },
  };
  return apply(server, 'App', 'notes', { slug: 'notes', mainService: 'web', compose: JSON.stringify({ services }) });
}

export const addNote = (laptop: Box, note: string) => eventually(() => laptop.run(`${GET}?add=${note}`));

export const expectNotes = (laptop: Box, text: string) =>
  eventually(async () => expect(await laptop.run(GET)).toContain(text));
