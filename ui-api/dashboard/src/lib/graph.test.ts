import { expect, test } from 'vitest';
import { graphPath } from './graph';

test('gaps stay gaps, and single measurements are seen', () => {
  expect(graphPath([0, 2, null, 4], 4)).toBe('M0 100L25 100L50 50M75 0L100 0');
  expect(graphPath([0], 0)).toBe('M0 100L100 100');
});
