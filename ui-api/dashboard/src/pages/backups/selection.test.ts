import { expect, test } from 'vitest';
import { toggle } from './selection';

test('a directory replaces what was ticked inside it', () => {
  expect(toggle(['2026/a.jpg', '2026-old/b.jpg'], '2026')).toEqual(['2026-old/b.jpg', '2026']);
  expect(toggle(['2026', 'a.jpg'], '2026')).toEqual(['a.jpg']);
});
