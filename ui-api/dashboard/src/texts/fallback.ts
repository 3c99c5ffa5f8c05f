/** Completes a translation with English, key by key. */
import type { Translated } from './translation';

const isGroup = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null;
/** A list of words is one text: another language may need more or fewer. */
const isText = (value: unknown) => !isGroup(value) || (Array.isArray(value) && !value.some(isGroup));

export const withFallback = <T>(english: T, translation: Translated<T>) => merge(english, translation) as T;

function merge(english: unknown, own: unknown): unknown {
  if (isText(english) || !isGroup(english) || !isGroup(own)) return own ?? english;
  if (Array.isArray(english)) return english.map((item, index) => merge(item, own[index]));
  return Object.fromEntries(Object.keys({ ...english, ...own }).map((key) => [key, merge(english[key], own[key])]));
}

/** The paths of the texts that `texts` has and `other` lacks, such as `home.title`. */
export function missingKeys(texts: unknown, other: unknown, path: string[] = []): string[] {
  if (isText(texts) || !isGroup(texts)) return other === undefined ? [path.join('.')] : [];
  return Object.entries(texts).flatMap(([key, text]) =>
    missingKeys(text, isGroup(other) ? other[key] : undefined, [...path, key]),
  );
}
