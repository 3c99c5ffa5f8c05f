/** Converts between a schedule's command and the line that users type, which a shell runs. */

const quote = (word: string) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`);

export function toLine(command: string[] = []): string {
  const [program, flag, script] = command;
  return command.length === 3 && program === 'sh' && flag === '-c' ? (script ?? '') : command.map(quote).join(' ');
}

/** An unchanged line keeps the stored command, because its image may have no shell. */
export function toCommand(line: string, stored?: string[]): string[] {
  return stored && toLine(stored) === line ? stored : ['sh', '-c', line];
}
