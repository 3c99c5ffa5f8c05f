import { expect, test } from 'vitest';
import templates from '../../../../schemas/texts.json';
import { parseTranslated } from './server';

test('a message loses its CLI flag, and other fields keep theirs', () => {
  const text = 'enter the name explicitly (--name notes), or choose another';
  const answer = { message: text, messageCoded: { code: 'KeptDataOfOtherFile' }, compose: text };
  expect(parseTranslated(JSON.stringify(answer))).toMatchObject({
    message: 'enter the name explicitly, or choose another',
    compose: text,
  });
});

test('a flag is part of a command, or in parentheses', () => {
  // These follow a command, or answer a request that the dashboard never sends.
  const forTerminals = ['DecideNasBackup', 'KeptDataNeedsNoNode', 'LinkUserMissing'];
  const bare = Object.entries(templates).filter(([, text]) => / --[a-z]/.test(text.replace(/`[^`]*`/g, '')));
  expect(bare.map(([code]) => code).filter((code) => !forTerminals.includes(code))).toEqual([]);
});
