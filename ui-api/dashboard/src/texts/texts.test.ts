import { expect, test } from 'vitest';
import { missingKeys, withFallback } from './fallback';
import { firstKnown } from './language';
import { findParam, parseTranslated, setSentences } from './server';
import { TRANSLATIONS } from './texts';

test.each([
  [['de-AT', 'en'], 'de'],
  [['en-US', 'de'], 'en'],
  [['nl', 'FR-be', 'en'], 'fr'],
  [['constructor', 'ja'], 'en'],
  [[], 'en'],
])('a browser that prefers %j gets %s', (tags, code) => expect(firstKnown(tags)).toBe(code));

test('missing texts are English, and are listed', () => {
  const english = { page: { title: 'a', hint: 'b' }, words: ['c', 'd'], rows: [{ id: 'e', name: 'f' }], last: 'g' };
  const own = { page: { title: '' }, words: ['C'], rows: [{ name: 'F' }] };
  expect(withFallback(english, own)).toEqual({
    page: { title: '', hint: 'b' },
    words: ['C'],
    rows: [{ id: 'e', name: 'F' }],
    last: 'g',
  });
  expect(missingKeys(english, own)).toEqual(['page.hint', 'rows.0.id', 'last']);
});

const pull = (reference: unknown) => ({ code: 'PullImage', params: { reference } });

test.each([
  ['Pull image web', pull('web'), 'Web laden'],
  ['pull image $& {x}', pull('$& {x}'), '$& {x} laden'],
  ['Both', { parts: [pull('a'), '; ', { code: 'SetMainPort' }] }, 'A laden; {Port}'],
  [
    'x failed: 404',
    { code: 'StepFailed', params: { step: pull('x'), cause: { detail: '404' } } },
    'x laden: \u2068404\u2069',
  ],
  ['Of a newer machine', { parts: [pull('a'), { code: 'Later' }] }, 'Of a newer machine'],
  ['Without its parameter', { code: 'PullImage' }, 'Without its parameter'],
  ['A key of a ConfigMap', 'text', 'A key of a ConfigMap'],
])('the text "%s" is translated by its code', (message, messageCoded, translated) => {
  setSentences({ PullImage: '{reference} laden', StepFailed: '{step}: {cause}', SetMainPort: '{{Port}}' });
  const answer = { items: [{ message, messageCoded, notes: [message], notesCoded: [messageCoded] }] };
  expect(parseTranslated(JSON.stringify(answer)).items[0]).toMatchObject({ message: translated, notes: [translated] });
});

test('a parameter is found inside other sentences', () => {
  const coded = { code: 'StepFailed', params: { step: { parts: ['x', pull('web')] } } };
  expect([findParam(coded, 'PullImage', 'reference'), findParam(coded, 'StepFailed', 'step')]).toEqual([
    'web',
    undefined,
  ]);
});

test.each(Object.entries(TRANSLATIONS))('%s has the tag of its language', async (code, load) => {
  expect(new Intl.Locale((await load())[0].language ?? '').language).toBe(code);
});
