import { expect, test } from 'vitest';
import { missingKeys, withFallback } from './fallback';
import { firstKnown } from './language';
import { PLACEHOLDER, setSentences, translate } from './server';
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

test.each([
  ['It can read (photos).', 'CAN photos READ'],
  ['It can read (stop).', 'CAN stop READ'],
  ['It can read ($& {name}).', 'CAN $& {name} READ'],
  ['It can stop. Really.', 'CAN STOP REALLY'],
  ['It can delete (photos).', 'It can delete (photos).'],
  ['It can stop!', 'It can stop!'],
])('the sentence "%s" becomes "%s"', (sentence, translated) => {
  setSentences({
    'It can {phrase}.': 'CAN {phrase}',
    '{phrase} Really.': '{phrase} REALLY',
    'read ({name})': '{name} READ',
    stop: 'STOP',
  });
  expect(translate(sentence)).toBe(translated);
});

test.each(Object.entries(TRANSLATIONS))('%s keeps the placeholders of sentences', async (code, load) => {
  const [texts, sentences] = await load();
  expect(new Intl.Locale(texts.language ?? '').language).toBe(code);
  const names = (text: string) => String(text.match(PLACEHOLDER)?.sort());
  expect(Object.entries(sentences).filter(([key, text]) => names(key) !== names(text))).toEqual([]);
});
