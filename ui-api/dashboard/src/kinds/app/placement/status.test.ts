import { expect, test } from 'vitest';
import type { App, Move } from '../../../api/resources';
import { moveState } from './status';

test.each([
  [undefined, false, 'attic', 'moving'],
  [{ phase: 'Discarding' }, false, 'main', 'moving'],
  [{ phase: 'Done' }, false, 'attic', undefined],
  [{ phase: 'Returned', failure: 'no room' }, false, 'attic', 'failed'],
  [{ phase: 'Returned', failure: 'no room' }, false, 'main', undefined],
  [{ phase: 'Preparing' }, true, 'attic', undefined],
  [{ phase: 'LeftBehind' }, true, 'attic', 'left'],
])('a move with %j, left behind: %s, of an app for %s is %s', (status, leftBehind, node, state) => {
  const move = { metadata: {}, spec: { from: 'main', to: 'attic', leftBehind }, status } as Move;
  expect(moveState(move, { spec: { node } } as App)).toBe(state);
});
