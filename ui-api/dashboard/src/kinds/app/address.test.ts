import { expect, test } from 'vitest';
import type { App } from '../../api/resources';
import { openUrl } from './address';

test.each([
  ['hearth.local', {}, {}, 'name'],
  ['hearth.local', {}, { nameUnpublished: true }, 'http://hearth.local:19001'],
  ['192.168.1.5', {}, {}, 'http://192.168.1.5:19001'],
  ['[fd00::5]', {}, {}, 'http://[fd00::5]:19001'],
  ['192.168.1.5', {}, { port: undefined }, 'name'],
  ['192.168.1.5', { secureContext: true }, {}, 'name'],
  ['hearth.local', {}, { domainUrl: 'https://a.example.org' }, 'name'],
  ['hearth.example.org', {}, { domainUrl: 'https://a.example.org' }, 'https://a.example.org'],
  ['attic.example.org', {}, { domainUrl: 'https://a.example.org' }, 'https://a.example.org'],
  ['hearth.local', { secureContext: true }, { domainUrl: 'https://a.example.org' }, 'https://a.example.org'],
])('from %s, an app with %o and %o opens at %s', (host, spec, status, expected) => {
  expect(openUrl({ spec, status: { url: 'name', port: 19001, ...status } } as App, host)).toBe(expected);
});
