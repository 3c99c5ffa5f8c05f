import { expect, test } from 'vitest';
import { toCommand, toLine } from './command-line';

test('a stored command keeps its words unless its line is edited', () => {
  const stored = ['dump', '--title', "Anna's notes"];
  expect(toLine(stored)).toBe(`dump --title 'Anna'\\''s notes'`);
  expect(toCommand(toLine(stored), stored)).toBe(stored);
  expect(toCommand('dump > /data/all', stored)).toEqual(['sh', '-c', 'dump > /data/all']);
  expect(toLine(['sh', '-c', 'dump > /data/all'])).toBe('dump > /data/all');
});
