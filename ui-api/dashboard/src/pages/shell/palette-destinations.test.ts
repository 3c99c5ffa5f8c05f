import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { rememberRole } from '../../api/role';
import { findByWords } from '../../lib/search';
import { loadTexts } from '../../texts/texts';
import { listDestinations } from './palette-destinations';

const find = (search: string) =>
  findByWords(listDestinations(), search, ({ label, keywords }) => [label, keywords]).map(({ id }) => id);

beforeEach(() => void vi.stubGlobal('document', { documentElement: { dataset: {} } }));
afterEach(() => {
  rememberRole(null);
  vi.unstubAllGlobals();
});

const ENGLISH = {
  vpn: 'remote',
  remote: 'remote',
  '2fa': 'secondFactor',
  raid: 'disks',
  'dark mode': 'colours',
  notifications: 'notifications',
  password: 'password',
  'change my password': 'password',
  'forgot password': 'invite',
  reboot: 'power',
  wireguard: 'remote',
  cgnat: 'remote',
  ddns: 'domain',
  totp: 'secondFactor',
  samba: 'share',
  smart: 'disks',
  'spin down': 'disks',
  smtp: 'mail',
  'reverse proxy': 'addresses',
  'static ip': 'network',
  tls: 'certificate',
  'docker compose': 'install',
  ssh: 'signOut',
  'off-site backup': 'backUp',
};

test('a member finds only what they may use', () => {
  expect(['raid', 'domain', 'reboot'].flatMap(find)).toEqual(['disks', 'domain', 'power']);
  rememberRole({ name: 'ben', role: 'member' });
  expect(['raid', 'domain', 'reboot', 'password', 'vpn'].flatMap(find)).toEqual(['password', 'remote', 'phone']);
});

test('every task on the Settings and Account pages leads to its section', () => {
  const tasks = listDestinations().filter(({ path }) => ['/settings', '/account'].includes(path));
  expect(tasks.map(({ id }) => id)).toEqual(expect.arrayContaining(['mail', 'power']));
  expect(tasks.filter(({ section }) => !section)).toEqual([]);
});

// A translation stays loaded, so English comes first.
test.each([
  ['en', {}],
  ['de', { 'Passwort ändern': 'password', Fernzugriff: 'remote', dunkel: 'colours', Neustart: 'power' }],
  ['es', { contraseña: 'password', 'acceso remoto': 'remote', 'modo oscuro': 'colours', avisos: 'notifications' }],
  ['fr', { 'mot de passe': 'password', 'accès à distance': 'remote', sombre: 'colours', miroir: 'disks' }],
])('in %s, its own words and the English ones find their page first', async (language, own) => {
  vi.stubGlobal('localStorage', { getItem: () => language });
  vi.stubGlobal('location', { search: '' });
  await loadTexts();
  const expected = { ...ENGLISH, ...own };
  expect(Object.fromEntries(Object.keys(expected).map((words) => [words, find(words)[0]]))).toEqual(expected);
});
