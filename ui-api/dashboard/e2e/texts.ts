/** The English texts that tests look for. They come from the catalogs, so rewording a text needs no test change. */
import templates from '../../../schemas/texts.json' with { type: 'json' };
import { en as t } from '../src/texts/en';

export { t };

/** Renders a text that the server sends. */
export function serverText(code: keyof typeof templates, params: Record<string, string | number> = {}): string {
  return templates[code].replace(/\{\{|\}\}|\{(\w+)\}/g, (match, name?: string) => {
    if (!name) return match.charAt(0);
    if (!(name in params)) throw new Error(`the text ${code} needs the parameter ${name}`);
    return String(params[name]);
  });
}

const escapeRegExp = (text: string) => text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');

/** Unlike a plain string in a locator, these patterns are case-sensitive. */
export const containing = (text: string) => new RegExp(escapeRegExp(text));
export const startingWith = (text: string) => new RegExp(`^${escapeRegExp(text)}`);

/** The text up to its first punctuation mark, for a test that does not depend on the rest. */
export const firstClause = (text: string) => text.replace(/[.,:](\s.*)?$/, '');

/** For catalog maps with open keys, where a removed text is no type error and its locator would match any element. */
export function defined(text: string | undefined): string {
  if (text === undefined) throw new Error('the catalog does not have this text; update the key in the test');
  return text;
}

/** The label of the button that applies a fix to an issue. */
export const fixTitle = (id: string) => defined(t.issues.fixes[id]?.title(''));
