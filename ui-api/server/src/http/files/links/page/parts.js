/** What the parts of the visitor's page share. Names are only ever inserted as text. */
import { language, t } from './texts.js';

/**
 * @typedef {{ path: string, isFolder: boolean, bytes: number, version: string, preview: string | null, hasThumbnail: boolean }} Entry
 * @typedef {{ path: string, title: string, sender: string, access: 'Download' | 'Upload', file: Entry | null, maxBytes: number | null, expiresAt: string | null }} Visit
 */

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {object} properties
 * @param {(Node | string | false | null)[]} children
 * @returns {HTMLElementTagNameMap[Tag]}
 */
export function element(tag, properties = {}, ...children) {
  const node = Object.assign(document.createElement(tag), properties);
  node.append(...children.filter(Boolean));
  return node;
}

/** @type {(label: string, onclick: () => void, look?: string) => HTMLButtonElement} */
export const button = (label, onclick, look = '') =>
  element('button', { type: 'button', className: `button ${look}`, onclick }, label);

/** @type {(...children: (Node | false | null)[]) => HTMLElement} */
export const actions = (...children) => element('div', { className: 'actions' }, ...children);

/** @type {(title: string, ...children: (Node | false | null)[]) => void} */
export function show(title, ...children) {
  document.title = title;
  document.querySelector('main').replaceChildren(element('h1', {}, title), ...children.filter(Boolean));
}

/** Explains a refusal of the server by its reason. @type {(reason?: string) => void} */
export function showRefusal(reason) {
  const [title, advice] = t.refusals[reason] ?? t.refusals.Other;
  const isFinal = reason?.startsWith('Link');
  show(title, element('p', {}, advice), !isFinal && actions(button(t.tryAgain, () => location.reload(), 'main')));
}

/** Resolves to the body, and rejects with the server's status. @type {(url: string, options?: RequestInit) => Promise<any>} */
export async function request(url, options) {
  const response = await fetch(url, options);
  const body = await response.json();
  return response.ok ? body : Promise.reject(body);
}

/** @type {(visit: Visit, verb: string, query: object) => string} */
export const urlOf = (visit, verb, query) => `${visit.path}/${verb}?${new URLSearchParams(query)}`;

/** @type {(visit: Visit, sentence: string) => HTMLElement} */
export function introduce({ expiresAt }, sentence) {
  const end = expiresAt && new Date(expiresAt).toLocaleDateString(language, { dateStyle: 'long' });
  return element('p', {}, sentence, end && ` ${t.until(end)}`);
}

/** @type {(bytes: number) => string} */
export function sizeOf(bytes) {
  const units = ['kilobyte', 'megabyte', 'gigabyte', 'terabyte'];
  const step = Math.max(0, Math.min(Math.floor(Math.log10(bytes) / 3), units.length) - 1);
  const format = { style: 'unit', unit: units[step], maximumFractionDigits: 1 };
  return Math.max(bytes / 1000 ** (step + 1), bytes && 0.1).toLocaleString(language, format);
}
