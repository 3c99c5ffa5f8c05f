// After `vite build`: renders `docs/` into `dist/manual/`, so that the manual opens without the internet.
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { Marked } from 'marked';

const docs = new URL('../../../docs/', import.meta.url);
const manual = new URL('../dist/manual/', import.meta.url);

/** The pages that a release had, and where their content is. People keep links to them. */
const MOVED = {
  'backup-and-recovery.html': 'configuration.html',
  'readiness.html': 'own-apps.html#when-an-app-counts-as-ready',
  'sizes.html': 'limits.html#the-size-of-a-home',
  'time-zone.html': 'own-apps.html#show-the-right-time-in-an-app',
  'usage.html': 'health.html#see-what-is-busy',
};

const htmlName = (path) => path.replace('README.md', 'index.md').replace(/\.md(?=#|$)/, '.html');
/** As GitHub makes them, so that the same links work in both places. */
const anchor = (heading) =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');

function render(path) {
  const source = new URL(path, docs);
  const renderer = {
    heading({ depth, text, tokens }) {
      return `<h${depth} id="${anchor(text)}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
    },
    link({ href, tokens }) {
      const [target, text] = [new URL(href, source), this.parser.parseInline(tokens)];
      if (target.protocol !== 'file:') return `<a href="${target}" rel="noreferrer">${text}</a>`;
      // The other files of the repository are not on the server.
      return target.href.startsWith(docs.href) ? `<a href="${htmlName(href)}">${text}</a>` : text;
    },
  };
  const body = new Marked({ renderer }).parse(readFileSync(source, 'utf8'));
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'self'; img-src 'self'">
<title>${body.match(/<h1[^>]*>(.*?)<\/h1>/)[1].replace(/<[^>]*>/g, '')} · Hearth</title>
<link rel="stylesheet" href="/manual/manual.css">
<nav><a href="/">Hearth</a> <a href="/manual/index.html">Manual</a></nav>
<main>${body.replace(/<(pre|table)>/g, '<$1 tabindex="0">')}</main>
</html>
`;
}

for (const path of readdirSync(docs, { recursive: true }).filter((name) => name.endsWith('.md'))) {
  const page = new URL(htmlName(path), manual);
  mkdirSync(new URL('.', page), { recursive: true });
  writeFileSync(page, render(path));
}
for (const [former, target] of Object.entries(MOVED)) {
  const refresh = `<meta http-equiv="refresh" content="0; url=${target}">`;
  writeFileSync(new URL(former, manual), `<!doctype html>\n${refresh}\n<a href="${target}">This page has moved.</a>\n`);
}
copyFileSync(new URL('../src/design/manual.css', import.meta.url), new URL('manual.css', manual));
