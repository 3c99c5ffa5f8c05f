import { expect, test } from 'vitest';
import { splitByMonth } from './months';

test('groups all but the recent backups by month', () => {
  const backups = Array.from({ length: 100 }, (_, days) => ({ time: new Date(2026, 3, 10 - days, 3).toISOString() }));
  const { recent, months } = splitByMonth(backups);
  expect(months.map(([month, all]) => `${month}: ${all.length}`)).toEqual(['2026-02: 9', '2026-01: 31']);
  expect([...recent, ...months.flatMap(([, all]) => all)]).toEqual(backups);
});
