import { createElement } from 'react';
import { renderToString } from 'react-dom/server';
import { expect, test } from 'vitest';
import { Sentence } from './sentence';

test('shows times in the time zone of the reader', () => {
  const props = { children: 'Hearth will retry at 2030-06-15T12:00:00Z' };
  expect(renderToString(createElement(Sentence, props))).toMatch(/^Hearth will retry at 1\d June 2030 at \d\d:\d\d$/);
});
