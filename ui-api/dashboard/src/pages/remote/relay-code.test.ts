import { expect, test } from 'vitest';
import { relayCode } from './relay-code';

const PRIVATE_KEY = 'AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=';
const HOME_KEY = 'ICEiIyQlJicoKSorLC0uLzAxMjM0NTY3ODk6Ozw9Pj8=';

test('writes the code that the tests of the relay read', () => {
  expect(relayCode(PRIVATE_KEY, HOME_KEY)).toBe(
    'hearthrelay1000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f' +
      '202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f6d3a0905',
  );
});

test('writes no code for a text that is no key', () => {
  for (const text of ['', 'c2hvcnQ=', `${HOME_KEY}; id`]) expect(relayCode(PRIVATE_KEY, text)).toBeUndefined();
});
