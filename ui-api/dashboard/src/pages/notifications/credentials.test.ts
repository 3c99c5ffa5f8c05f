import { expect, test } from 'vitest';
import { changeCredentials } from './credentials';

const account = { username: 'anna\n', password: 'old' };

test.each([
  [account, 'anna', '', 'keep'],
  [account, 'anna', 'new', { username: 'anna', password: 'new' }],
  [account, 'ben', '', { username: 'ben', password: 'old' }],
  [account, '', '', 'remove'],
  [account, '', 'new', { token: 'new' }],
  [{ token: 'old' }, '', '', 'keep'],
  [{ token: 'old' }, 'anna', '', undefined],
  [{}, '', '', 'keep'],
  [{}, 'anna', '', undefined],
])('saved %j with username %j and password %j', (saved, username, password, expected) => {
  expect(changeCredentials(saved, username, password)).toEqual(expected);
});
