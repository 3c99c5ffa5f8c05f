/** Converts a Markdown page of `docs/` to HTML, and to plain text for the search. */
import { existsSync, readFileSync } from 'node:fs';
import { Marked, type MarkedToken, type RendererObject, type Token, type Tokens } from 'marked';
import type { Section } from './search.ts';

export const DOCS = new URL('../../../docs/', import.meta.url);

export interface Article {
  title: string;
  html: string;
  /** One per heading. The first is the introduction below the title. */
  sections: (Section & { depth: number })[];
}

/** A heading of the index, with the pages listed below it. */
export interface Group {
  title: string;
  pages: { path: string; label: string; summary: string }[];
}

export const escapeHtml = (text: string) => text.replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);

/** The URL of a file in `docs/`. The path may end with an anchor. */
export const urlOf = (path: string) =>
  `/manual/${path.replace('README.md', 'index.md').replace(/\.md(?=#|$)/, '.html')}`;

export function parseArticle(path: string, markdown: string): Article {
  const anchors = new Map<Token, string>();
  const marked = new Marked({ renderer: renderer(new URL(path, DOCS), anchors) });
  const tokens = marked.lexer(markdown);
  const sections: Article['sections'] = [];
  for (const token of tokens as MarkedToken[]) {
    const section = sections.at(-1);
    if (token.type === 'heading') {
      const heading = plainText(token);
      const anchor = uniqueAnchor(heading, [...anchors.values()]);
      anchors.set(token, anchor);
      sections.push({ anchor, heading, depth: token.depth, text: '' });
    } else if (section) {
      section.text = `${section.text} ${plainText(token)}`.replace(/\s+/g, ' ').trim();
    }
  }
  if (sections[0]?.depth !== 1) throw new Error(`docs/${path} must start with a title, such as "# Backups"`);
  // Code blocks and tables scroll sideways, so the keyboard must be able to reach them.
  const html = marked.parser(tokens).replace(/<(pre|table)>/g, '<$1 tabindex="0">');
  return { title: sections[0].heading, html, sections };
}

/** Reads the sidebar from the index: each `##` heading is a group, and each `- [Label](page.md): summary` a page. */
export function parseContents(markdown: string): Group[] {
  const groups: Group[] = [];
  for (const token of new Marked().lexer(markdown) as MarkedToken[]) {
    if (token.type === 'heading' && token.depth === 2) groups.push({ title: plainText(token), pages: [] });
    if (token.type !== 'list') continue;
    for (const item of token.items) {
      const [link, ...rest] = (item.tokens[0] as Tokens.Text | undefined)?.tokens ?? [];
      if (link?.type !== 'link' || !link.href.endsWith('.md')) continue;
      const summary = rest.map(plainText).join('').replace(/^\W+/, '');
      groups.at(-1)?.pages.push({ path: link.href, label: plainText(link), summary });
    }
  }
  return groups.filter((group) => group.pages.length > 0);
}

/** Follows GitHub's rules, so that the same links work in the repository and on the server. */
function uniqueAnchor(heading: string, taken: string[]): string {
  const base = heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
  let anchor = base;
  for (let number = 1; taken.includes(anchor); number++) anchor = `${base}-${number}`;
  return anchor;
}

function plainText(anyToken: Token): string {
  const token = anyToken as MarkedToken;
  const inline = ({ tokens }: { tokens: Token[] }) => tokens.map(plainText).join('');
  switch (token.type) {
    case 'html':
    case 'image':
      return '';
    case 'table':
      return token.rows.flat().map(inline).filter(Boolean).join(' · ');
    case 'list':
      return token.items.map(plainText).join(' ');
    case 'list_item':
    case 'blockquote':
      return token.tokens.map(plainText).join(' ');
    default:
      if ('tokens' in token && token.tokens) return inline({ tokens: token.tokens });
      return 'text' in token ? token.text : ' ';
  }
}

function renderer(source: URL, anchors: Map<Token, string>): RendererObject {
  const localUrl = ({ href }: URL) => href.startsWith(DOCS.href) && escapeHtml(urlOf(href.slice(DOCS.href.length)));
  return {
    heading(token) {
      const id = anchors.has(token) ? ` id="${anchors.get(token)}"` : '';
      return `<h${token.depth}${id}>${this.parser.parseInline(token.tokens)}</h${token.depth}>\n`;
    },
    link({ href, tokens }) {
      const [target, text] = [new URL(href, source), this.parser.parseInline(tokens)];
      if (target.protocol !== 'file:') return `<a href="${escapeHtml(target.href)}" rel="noreferrer">${text}</a>`;
      const url = localUrl(target);
      // The rest of the repository is not on the server.
      return url ? `<a href="${url}">${text}</a>` : text;
    },
    image({ href, text }) {
      const target = new URL(href, source);
      const url = localUrl(target);
      return url ? `<img src="${url}" alt="${escapeHtml(text)}"${dimensions(target)}>` : escapeHtml(text);
    },
    html: ({ text }) => (text.startsWith('<!--') ? '' : escapeHtml(text)),
  };
}

/** Reserves the space of a PNG image, so that the page does not move while it loads. */
function dimensions(image: URL): string {
  if (!image.pathname.endsWith('.png') || !existsSync(image)) return '';
  const png = readFileSync(image);
  return ` width="${png.readUInt32BE(16)}" height="${png.readUInt32BE(20)}"`;
}
