import { expect, test } from 'vitest';
import { bytes, cores, duration, memory, moment } from './format';

test.each([
  [0, '0\u00a0bytes'],
  [999, '999\u00a0bytes'],
  [1_500_000, '1.5\u00a0MB'],
  [412_000_000, '412\u00a0MB'],
  [2.1e12, '2.1\u00a0TB'],
])('%d bytes are %s', (count, text) => expect(bytes(count)).toBe(text));

test('memory has binary units', () => {
  expect([memory(64 * 2 ** 20), memory(1.5 * 2 ** 30)]).toEqual(['64\u00a0MiB', '1.5\u00a0GiB']);
});

const NOW = new Date(2030, 0, 10, 12, 0);
test.each([
  [new Date(2030, 0, 10, 11, 59, 50), 'now'],
  [new Date(2030, 0, 10, 11, 48), '12 minutes ago'],
  [new Date(2030, 0, 10, 9, 14), '09:14'],
  [new Date(2030, 0, 9, 18, 20), 'yesterday 18:20'],
  [new Date(2030, 0, 7, 18, 20), 'Monday 18:20'],
  [new Date(2029, 11, 2, 8, 0), '2 December 2029'],
])('%s is written as %s', (date, text) => expect(moment(date, NOW)).toBe(text));

test('durations use the largest unit', () => {
  expect([duration(20_000), duration(180_000), duration(7_200_000)]).toEqual(['20 seconds', '3 minutes', '2 hours']);
});

test('a CPU limit is shown in cores', () => {
  expect(['1500m', '1000m', '0.5', '2', ''].map(cores)).toEqual(['1.5 cores', '1 core', '0.5 cores', '2 cores', '']);
});
