/**
 * Translates the texts of the server. Beside each field with an English text, such as `message`, the server sends its
 * code and parameters, as `messageCoded`. `schemas/texts.json` has the English template of every code.
 */
import type english from '../../../../schemas/texts.json';

export type Code = keyof typeof english;
/** A template for every code. `{name}` is a parameter, and `{{` and `}}` are braces. */
export type Sentences = Record<Code, string>;

/** A name or a number, a sentence, what a backend or another program has reported, or several of these in a row. */
type Coded = string | { code: Code; params?: Record<string, Coded> } | { detail: string } | { parts: Coded[] };

/** The Unicode isolates around a detail, which is not translated. They are invisible; `Sentence` folds what they hold. */
export const [DETAIL_START, DETAIL_END] = ['\u2068', '\u2069'];
const SUFFIX = 'Coded';
/** A text names its CLI flag in parentheses. The dashboard has a control for it instead. */
const FLAG = / \(--[a-z][^()]*\)/g;

let sentences: Partial<Sentences> | undefined;

export function setSentences(translated: Partial<Sentences> | undefined): void {
  sentences = translated;
}

/** Parses an answer of the server, with its texts in the language of this user. */
// biome-ignore lint/suspicious/noExplicitAny: it stands in for `JSON.parse`.
export function parseTranslated(json: string): any {
  const answer = JSON.parse(json);
  if ((sentences || json.includes(' (--')) && json.includes(`${SUFFIX}"`)) translateFields(answer);
  return answer;
}

function translateFields(value: unknown): void {
  if (typeof value !== 'object' || value === null) return;
  const fields = value as Record<string, unknown>;
  for (const [name, inner] of Object.entries(fields)) {
    const coded = fields[name + SUFFIX];
    if (Array.isArray(inner) && Array.isArray(coded)) fields[name] = inner.map((it, at) => translate(it, coded[at]));
    else if (coded) fields[name] = translate(inner, coded);
    else if (!name.endsWith(SUFFIX)) translateFields(inner);
  }
}

/** A text stays English as a whole if it has a code that this dashboard does not know, as from a newer machine. */
function translate(text: unknown, coded: unknown): unknown {
  if (typeof text !== 'string' || typeof coded !== 'object') return text;
  try {
    const translated = (sentences ? render(coded as Coded) : text).replace(FLAG, '');
    return /^[A-Z]/.test(text) ? translated.charAt(0).toUpperCase() + translated.slice(1) : translated;
  } catch {
    return text.replace(FLAG, '');
  }
}

function render(coded: Coded): string {
  if (typeof coded === 'string') return coded;
  if ('detail' in coded) return coded.detail && DETAIL_START + coded.detail + DETAIL_END;
  if ('parts' in coded) return coded.parts.map(render).join('');
  const template = sentences?.[coded.code];
  if (typeof template !== 'string') throw new Error(`the code ${coded.code} is unknown`);
  return template.replace(/\{\{|\}\}|\{(\w+)\}/g, (match, name) =>
    name ? render(coded.params?.[name] as Coded) : match.charAt(0),
  );
}

/** The code of the outermost sentence. */
export const codeOf = (coded: unknown) => (coded as { code?: Code } | undefined)?.code;

/** The parameters of the sentence with this code, wherever it stands in a text. */
export function findParams(coded: unknown, code: Code): Record<string, unknown> | undefined {
  if (typeof coded !== 'object' || coded === null) return undefined;
  const { params = {}, parts } = coded as { params?: Record<string, unknown>; parts?: unknown[] };
  if (codeOf(coded) === code) return params;
  return Object.values(parts ?? params)
    .map((inner) => findParams(inner, code))
    .find(Boolean);
}

/** A name, a number or a time of the sentence with this code. */
export function findParam(coded: unknown, code: Code, name: string): string | undefined {
  const value = findParams(coded, code)?.[name];
  return typeof value === 'string' ? value : undefined;
}
