/** The app of `witness.sh`, which records the steps that it has reached and the requests that it has received. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { WEB_IMAGE } from '../../../../ui-api/dashboard/e2e/real-machine';
import type { Box } from '../box';
import { exec } from '../freeze/programs';
import { apply } from '../home';
import { deriveImage } from './home';

export const WITNESS = 'witness';
/** Compose would replace the variables. */
const SCRIPT = readFileSync(join(import.meta.dirname, 'witness.sh'), 'utf8').replaceAll('$', () => '$$');
/** The app's record on the system disk, and on the second disk. */
const RECORDS = '/var/lib/hearth/instances/*/data/seen /mnt/hearth-disks/tank/hearth-data/apps/*/data/seen';

/** What the test declares about the app. */
export interface Declaration {
  version: string;
  setting: string;
  /** The disk's name, or an empty text for the system disk. */
  storage: string;
}

export const provideVersion = (server: Box, version: string) =>
  deriveImage(server, `${WEB_IMAGE}:1`, `witness:${version}`, `ENV VERSION=${version}`);

/** Declares the app, without waiting for it. */
export function applyWitness(server: Box, { version, setting, storage }: Declaration): Promise<string> {
  const web = {
    image: `witness:${version}`,
    command: ['sh', '/witness.sh'],
    expose: [8080],
    environment: { SETTING: setting },
    volumes: ['./data:/data', './seen:/seen'],
    configs: [{ source: 'witness', target: '/witness.sh' }],
    healthcheck: { test: ['CMD', 'sh', '/witness.sh', 'check'], interval: '2s', retries: 5 },
  };
  return apply(server, 'App', WITNESS, {
    slug: WITNESS,
    mainService: 'web',
    compose: JSON.stringify({ services: { web }, configs: { witness: { content: SCRIPT } } }),
    data: [{ path: './seen', class: 'Files' }],
    backup: { mode: 'Stop' },
    healthDeadlineSeconds: 15,
    storage,
  });
}

export const inWitness = (server: Box, script: string) => exec(server, WITNESS, 'web', script);

/** Defines the shell function `reached VERSION-STEP`, which succeeds once the app reaches that step from now on. */
export const DEFINE_REACHED = `touch /run/witness-armed
  sleep 1 # some shells compare whole seconds
  reached() {
    for record in ${RECORDS}; do
      if [ "$record/$1" -nt /run/witness-armed ]; then return 0; fi
    done
    return 1
  }`;

/** Returns every request that any version has received. Only uploads have a number. */
export async function listRequests(server: Box): Promise<{ version?: string; number?: number }[]> {
  const lines = (await inWitness(server, 'cat /seen/requests')).matchAll(/^(\S+) \/(?:page|upload\/(\d+))$/gm);
  return [...lines].map(([, version, number]) => ({ version, number: number ? Number(number) : undefined }));
}

/** Returns the numbers of the uploads in the app's `State` data. */
export const listUploads = async (server: Box) =>
  (await inWitness(server, 'cat /data/uploads')).split('\n').map(Number);
