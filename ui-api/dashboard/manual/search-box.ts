/** The search field in the header. The index is downloaded and built when the field first gets the focus. */
import { createSearch, type Result, type Search } from './search.ts';

const box = document.querySelector('[role=search]') as HTMLElement;
const input = box.querySelector('input') as HTMLInputElement;
const panel = box.querySelector('.results') as HTMLElement;
const status = box.querySelector('[role=status]') as HTMLElement;
const list = box.querySelector('ol') as HTMLElement;

let loading: Promise<Search | undefined> | undefined;

/** Returns `undefined` if the download fails. The next call tries again. */
function loadSearch(): Promise<Search | undefined> {
  loading ??= fetch('/manual/search.json')
    .then((response) => response.json())
    .then(createSearch)
    .catch(() => {
      loading = undefined;
      return undefined;
    });
  return loading;
}

async function showResults(): Promise<void> {
  const query = input.value.trim();
  panel.hidden = !query;
  if (!list.hasChildNodes()) status.textContent = 'Searching…';
  const search = await loadSearch();
  if (query !== input.value.trim()) return;
  const results = search?.(query) ?? [];
  list.replaceChildren(...results.map(resultItem));
  panel.scrollTop = 0;
  if (!search)
    status.textContent = 'The search could not be loaded. Check your connection to the server, and try again.';
  else if (results.length === 0) status.textContent = `No results for “${query}”. Try other words.`;
  else status.textContent = results.length === 1 ? '1 result' : `${results.length} results`;
}

/** Strings become text nodes, so neither the query nor a page's text is ever parsed as HTML. */
function element<Tag extends keyof HTMLElementTagNameMap>(tag: Tag, ...children: (Node | string)[]) {
  const created = document.createElement(tag);
  created.append(...children);
  return created;
}

function resultItem({ url, title, heading, excerpt }: Result): HTMLElement {
  const passage = excerpt.map(({ text, isMatch }) => (isMatch ? element('mark', text) : text));
  const name = element('strong', heading ? `${title} › ${heading}` : title);
  const link = element('a', name, ' ', element('span', ...passage));
  link.href = url;
  return element('li', link);
}

function moveFocus(step: number): void {
  const stops: HTMLElement[] = [input, ...list.querySelectorAll('a')];
  stops.at((stops.indexOf(document.activeElement as HTMLElement) + step) % stops.length)?.focus();
}

for (const type of ['focus', 'click', 'input']) input.addEventListener(type, showResults);

box.addEventListener('keydown', async (event) => {
  if (event.isComposing) return;
  if (event.key === 'ArrowDown' || event.key === 'ArrowUp') {
    event.preventDefault();
    panel.hidden = !input.value.trim();
    moveFocus(event.key === 'ArrowDown' ? 1 : -1);
  } else if (event.key === 'Escape' && !panel.hidden) {
    event.preventDefault();
    input.focus();
    panel.hidden = true;
  } else if (event.key === 'Enter' && event.target === input) {
    await showResults();
    list.querySelector('a')?.click();
  }
});

// A result on the current page only scrolls, so the panel must close itself.
list.addEventListener('click', () => {
  panel.hidden = true;
});

for (const type of ['pointerdown', 'focusin']) {
  document.addEventListener(type, ({ target }) => {
    if (!box.contains(target as Node)) panel.hidden = true;
  });
}

document.addEventListener('keydown', (event) => {
  const hasModifier = event.ctrlKey || event.metaKey;
  if (event.target === input || event.key !== (hasModifier ? 'k' : '/')) return;
  event.preventDefault();
  input.focus();
  input.select();
});
