import { expect, test } from 'vitest';
import { pathName } from './account-name';

test.each([
  ['Größe 2', 'grosse-2'],
  ['Фото 2', 'foto-2'],
  ['Фильмы', 'filmy'],
  ['Αρχείο', 'archeio'],
  ['Łódź', 'lodz'],
  ['写真 2', ''],
  ['--', ''],
])('the name %s is spelled "%s" in a path', (name, expected) => {
  expect(pathName(name)).toBe(expected);
});
