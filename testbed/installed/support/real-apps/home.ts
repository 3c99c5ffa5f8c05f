/** Hearth's package in a box, with the images of `testbed/images/real-apps.sh`, and Anna's laptop beside it. */

import { DASHBOARD, passwordOf, smbclient } from '../../../../ui-api/dashboard/e2e/household';
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import type { Box } from '../box';
import { SERVER_DATA } from '../home';

export interface Home {
  server: Box;
  laptop: Box;
  /** For temporary files, on this machine. */
  directory: string;
}

/** One installation of an app. */
export interface Visit extends Home {
  /** Differs between the installations of one home. */
  id: string;
  /** The password that `hearth install` showed. Only Hearth's packages have one. */
  password?: string;
  /** Where its granted ports answer, if it is on a joined machine. */
  portsHost?: string;
}

/** What Anna does with an app from her laptop. */
export interface Session {
  version(): Promise<string>;
  /** Lets the app do its job, which leaves an entry of this name in its state. */
  add(name: string): Promise<void>;
  /** The names of these entries. */
  list(): Promise<string[]>;
  close?(): Promise<unknown>;
}

/** Repeats the attempt until it succeeds. Real programs take longer than the sample app, and need the processor. */
export const eventually = (attempt: () => Promise<unknown>) =>
  expect(attempt).toPass({ intervals: [1000], timeout: 150_000 });

export const quote = (text: string) => `'${text.replaceAll("'", `'\\''`)}'`;

export const curl = (laptop: Box, ...words: string[]) =>
  laptop.run(`curl --fail-with-body --no-progress-meter --max-time 120 ${words.map(quote).join(' ')}`);

/** The options of curl that send a form. */
export const form = (fields: Record<string, string>) => ['--data', new URLSearchParams(fields).toString()];

/** Runs commands of smbclient in the shared folder for media. */
export const inMedia = (laptop: Box, commands: string) =>
  laptop.run(`${smbclient('anna', 'media')} -c ${quote(commands)}`);

export const addressOf = async (box: Box) => (await box.run('hostname -i')).split(' ')[0] ?? '';

export async function setUpHome({ server, laptop }: Home, deb: string): Promise<void> {
  await server.install(deb);
  await eventually(() => curl(laptop, `${DASHBOARD}/hearth/v1/sign-in`));
  // On a busy machine, the installation ends before it can show the code.
  const code = await server.run(`cat ${SERVER_DATA}/setup-code`);
  const anna = JSON.stringify({ code, name: 'anna', displayName: 'Anna', password: passwordOf('anna') });
  await curl(laptop, '--header', `Origin: ${DASHBOARD}`, '--json', anna, `${DASHBOARD}/hearth/v1/setup`);
  await server.run('hearth share media --write anna');
  await eventually(async () => expect(await inMedia(laptop, 'ls')).toContain('blocks available'));
}

/** Gives the box an image under the name of the published one, so that nothing is pulled. */
export async function provideImage(server: Box, app: string, version: number, name: string): Promise<void> {
  const image = `hearth/app-${app}:${version}`;
  if (!(await server.run(`docker image ls --quiet ${image}`))) await server.load(image);
  await server.run(`docker tag ${image} ${name}`);
}
