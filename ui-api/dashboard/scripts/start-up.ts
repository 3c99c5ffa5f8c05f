/** Makes the first page arrive in few requests, none of which waits for another. */
import type { HtmlTagDescriptor, Plugin, Rolldown } from 'vite';
import { CHOICE, LANGUAGES } from '../src/texts/language.ts';

const isMain = (id: string) => id.endsWith('/src/main.tsx');

/**
 * By itself the bundler makes a chunk of every module that a later page shares with the first. There must be two, because
 * the modules of `main.tsx` may run only after `start.ts` has loaded their texts.
 */
export const codeSplitting: Rolldown.OutputOptions['codeSplitting'] = {
  groups: [
    { name: 'start', tags: ['$initial'], priority: 1 },
    { name: 'main', test: isMain },
  ],
};

/** Chooses as `wantedLanguage` does. It is inline, so that it runs before any script has arrived. */
const preloadLanguage = (files: Record<string, string[]>) => `{
  const files = new Map(${JSON.stringify(Object.entries(files))});
  const codes = [localStorage.getItem('${CHOICE}'), ...navigator.languages.map((tag) => tag.split('-')[0].toLowerCase())];
  for (const href of codes.map((code) => files.get(code)).find(Boolean) ?? [])
    document.head.append(Object.assign(document.createElement('link'), { rel: 'modulepreload', crossOrigin: '', href }));
}`;

/** `start.ts` imports the language, and then the dashboard. This lets the browser download both from the beginning. */
export const preload: Plugin = {
  name: 'preload',
  transformIndexHtml(html, { bundle = {} }) {
    const chunks = Object.values(bundle).filter((file) => file.type === 'chunk');
    const filesOf = (name: string) =>
      chunks
        .filter((chunk) => chunk.name === name)
        .flatMap(({ fileName, imports }) => [fileName, ...imports])
        .filter((file) => !html.includes(file))
        .map((file) => `/${file}`);
    const languages = Object.fromEntries(Object.keys(LANGUAGES).map((code) => [code, filesOf(code)]));
    const tags = filesOf('main').map(
      (href): HtmlTagDescriptor => ({
        tag: 'link',
        injectTo: 'head',
        attrs: { rel: 'modulepreload', crossorigin: true, href },
      }),
    );
    // After the style sheet, a script would wait for it.
    return { html: html.replace('<script', `<script>${preloadLanguage(languages)}</script>\n    <script`), tags };
  },
};
