import { expect, test } from 'vitest';
import { plainMessage } from './plain-message';

test.each([
  ['10.0 GiB of 500 MiB are free', /^11\sGB of 524\sMB are free$/],
  ['valid until 2030-06-15T12:00:00.5Z', /^valid until 1\d June 2030 at \d\d:\d\d$/],
  ['intact (uid 298e0c7f-1)', /^intact$/],
  ['2030-99-99T99Z', /^2030-99-99T99Z$/],
])('%s', (message, expected) => expect(plainMessage(message)).toMatch(expected));
