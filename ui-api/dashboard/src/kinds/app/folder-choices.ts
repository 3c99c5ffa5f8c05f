/** Which folders an app can be given, and where it finds them. Pure. */

import { isOn, machineOf } from '../../api/machines';
import { type App, DISPLAY_NAME, type Folder, HOUSEHOLD } from '../../api/resources';
import { folderName } from '../../lib/folder-name';

export const folderTitle = ({ metadata }: Folder) => metadata.annotations?.[DISPLAY_NAME] || folderName(metadata.name);

/** An app gets the Folder of its own namespace, or else that of the household, if it is on the app's machine. */
export function foldersFor(app: App, folders: Folder[]): Folder[] {
  const of = (namespace?: string) => folders.filter(({ metadata }) => metadata.namespace === namespace);
  const byName = new Map([...of(HOUSEHOLD), ...of(app.metadata.namespace)].map((it) => [it.metadata.name, it]));
  return [...byName.values()].filter(isOn(machineOf(app))).sort((a, b) => folderTitle(a).localeCompare(folderTitle(b)));
}

/** The paths that the apps of the Store use, with a number if the app has something there already. */
export function defaultPath(folder: string, taken: unknown[]): string {
  const usual = folder === 'media' ? '/media' : `/mnt/${folder}`;
  let path = usual;
  for (let number = 2; taken.includes(path); number++) path = `${usual}-${number}`;
  return path;
}
