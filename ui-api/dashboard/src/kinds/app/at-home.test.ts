import { expect, test } from 'vitest';
import { isAtHomeOnly } from './at-home';

const route = { status: { atHomeOnly: true } };
const home = { status: { summary: 'Ready' as const } };
const withPort = (reach?: 'Home' | 'Everybody') => ({
  spec: { permissions: { ports: [{ name: 'game', containerPort: 1, hostPort: 1, reach }] } },
});

test('an app is at home only if no way to it is open', () => {
  expect(isAtHomeOnly({ spec: {} }, route)).toBe(true);
  expect(isAtHomeOnly(withPort('Home'), route, home)).toBe(true);
  expect(isAtHomeOnly({ spec: {} }, { status: {} }, home)).toBe(false);
  expect(isAtHomeOnly({ spec: { permissions: { hostNetwork: true } } }, route, home)).toBe(false);
  expect(isAtHomeOnly(withPort(), route, home)).toBe(true);
  const metadata = { name: 'game', annotations: { 'hearth.dev/open-ports': '1/tcp' } };
  expect(isAtHomeOnly({ ...withPort(), metadata }, route, home)).toBe(false);
  expect(isAtHomeOnly(withPort('Everybody'), route, home)).toBe(false);
  expect(isAtHomeOnly(withPort('Home'), route, { status: { summary: 'Degraded' } })).toBe(false);
});
