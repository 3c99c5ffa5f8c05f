import { expect, test } from 'vitest';
import { decodeText } from './decode-text';

test.each([
  [[0xc3, 0xa4]],
  [[0xef, 0xbb, 0xbf, 0xc3, 0xa4]],
  [[0xff, 0xfe, 0xe4, 0]],
  [[0xfe, 0xff, 0, 0xe4]],
  [[0xe4, 0]],
])('decodes the bytes %j', (bytes) => {
  expect(decodeText(Uint8Array.from(bytes))).toBe('ä');
});
