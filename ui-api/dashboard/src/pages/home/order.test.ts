import { expect, test } from 'vitest';
import { moveTo, sortByOrder } from './order';

test('new apps follow, and removed ones are left out', () => {
  const tiles = ['a', 'b', 'c', 'd'].map((id) => ({ id }));
  expect(sortByOrder(tiles, ['c', 'removed', 'a']).map(({ id }) => id)).toEqual(['c', 'a', 'b', 'd']);
});

test('a tile stops at both ends', () => {
  expect([-1, 1, 2, 9].map((place) => moveTo(['a', 'b', 'c'], 'b', place).join(''))).toEqual([
    'bac',
    'abc',
    'acb',
    'acb',
  ]);
});
