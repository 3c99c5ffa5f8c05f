/** Reads commands from the manual, so that stories run what users are told to run. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Returns the lines of each block of commands in a section, including its subsections. */
export function commandsOfManual(page: string, heading: string): [string[], ...string[][]] {
  const manual = readFileSync(join(import.meta.dirname, '../../../docs', page), 'utf8');
  const [, level = '', rest = ''] = manual.match(RegExp(`\\n(#+) ${heading}\\n(.*)`, 's')) ?? [];
  const [section = ''] = rest.split(RegExp(`\\n#{2,${Math.max(level.length, 2)}} `));
  const [first, ...others] = [...section.matchAll(/```sh\n(.*?)\n *```/gs)].map(([, block = '']) => block.split('\n'));
  if (!first) throw new Error(`${page} has no commands under "${heading}"`);
  return [first, ...others];
}
