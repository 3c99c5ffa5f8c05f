import { expect, test } from 'vitest';
import { keepsLetters } from './account-name';

test('a name that would lose its letters is recognized', () => {
  const names = ['Größe 2', 'Vidéos', 'Фото', 'Фото 2', '写真', '--'];
  expect(names.filter(keepsLetters)).toEqual(['Größe 2', 'Vidéos']);
});
