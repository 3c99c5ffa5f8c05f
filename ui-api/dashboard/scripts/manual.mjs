// After `vite build`: renders `docs/` into `dist/manual/`, so that the manual opens without the internet.
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { Marked } from 'marked';

const docs = new URL('../../../docs/', import.meta.url);
const manual = new URL('../dist/manual/', import.meta.url);

/** The pages of earlier releases, and where their content is now. People keep links to them. */
const redirects = JSON.parse(readFileSync(new URL('redirects.json', docs), 'utf8'));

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
for (const [former, page] of Object.entries(redirects)) {
  const target = htmlName(page);
  const html = `<!doctype html>
<noscript><meta http-equiv="refresh" content="0; url=${target}"></noscript>
<a href="${target}">This page has moved.</a>
<script src="/manual/redirect.js"></script>
`;
  writeFileSync(new URL(`${former}.html`, manual), html);
}
// A refresh would drop the anchor of the old URL.
writeFileSync(
  new URL('redirect.js', manual),
  "const link = document.querySelector('a');\nlink.hash = location.hash || link.hash;\nlocation.replace(link.href);\n",
);
copyFileSync(new URL('../src/design/manual.css', import.meta.url), new URL('manual.css', manual));
