import { t } from '../texts/texts';
import { readableName } from './known-apps';

/** The title of a folder that nobody has given one. Those that Hearth creates by itself have translated ones. */
export function folderName(name: string): string {
  return Object.entries(t.shares.names).find(([standard]) => standard === name)?.[1] ?? readableName(name);
}
