import { expect, test } from 'vitest';
import { shortcutUrl } from './page-addresses';

const tile = { namespace: 'household', name: 'nas', displayName: 'NAS', nameUnpublished: false };

test.each([
  ['http://nas.local/ui/?a#b', 19001, 'hearth.local', 'http://nas.local/ui/?a#b'],
  ['http://nas.local/ui/?a#b', 19001, '192.168.1.5', 'http://192.168.1.5:19001/ui/?a#b'],
  ['https://example.org/', null, '192.168.1.5', 'https://example.org/'],
])('the shortcut %s with the port %s opens from %s as %s', (url, port, host, expected) => {
  expect(shortcutUrl({ ...tile, url, port }, host)).toBe(expected);
});
