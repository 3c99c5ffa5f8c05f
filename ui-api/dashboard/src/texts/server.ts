/**
 * Translates sentences that the server sends without a reason code. The English sentence is the key, so one whose wording
 * changes is shown in English, and never with an outdated meaning.
 */

/** `{name}` matches any text and keeps it. `{phrase}` matches only what is a key itself, and is translated too. */
export type Sentences = Record<string, string>;

export const PLACEHOLDER = /\{(\w+)\}/g;
/** Longer texts are logs and the like, on which the patterns would only waste time. */
const MAX_LENGTH = 400;

let patterns: [RegExp, string][] = [];

export function setSentences(sentences: Sentences): void {
  const fixedLength = (key: string) => key.replace(PLACEHOLDER, '').length;
  const toPattern = (key: string) =>
    new RegExp(`^${key.replace(/[.*+?^$()|[\]\\]/g, '\\$&').replace(PLACEHOLDER, '(?<$1>.+?)')}$`);
  patterns = Object.entries(sentences)
    .sort(([a], [b]) => fixedLength(b) - fixedLength(a))
    .map(([key, translation]) => [toPattern(key), translation]);
}

function find(sentence: string): string | undefined {
  for (const [pattern, translation] of patterns) {
    const match = sentence.match(pattern);
    if (!match) continue;
    const values = match.groups ?? {};
    const phrase = values.phrase && find(values.phrase);
    if (values.phrase && !phrase) continue;
    return translation.replace(PLACEHOLDER, (_, name) => (name === 'phrase' ? phrase : values[name]) ?? '');
  }
  return undefined;
}

/** A sentence of the server in the language of this person, or unchanged if that has no translation. */
export function translate(sentence: string): string {
  return (sentence.length <= MAX_LENGTH && find(sentence)) || sentence;
}
