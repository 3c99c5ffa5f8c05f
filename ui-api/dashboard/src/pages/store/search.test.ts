import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import type { Package, Verdict } from '../../api/packages';
import { APP_COLOURS } from '../../design/app-colours';
import { findKnownApp } from '../../lib/known-apps';
import { t } from '../../texts/texts';
import { keywordsOfPackage, listPackages, matchesSearch, searchPackages } from './search';

const folder = join(import.meta.dirname, '../../../../../charts/packages');
const packages: Package[] = readdirSync(folder)
  .filter((name) => name !== 'README.md')
  .map((name) => parse(readFileSync(join(folder, name, 'package.yaml'), 'utf8')));
const find = (search: string) => searchPackages(packages, search).map(({ metadata }) => metadata.name);

test.each([
  ['', true],
  ['jelly', true],
  ['TV', true],
  ['watch movies ', true],
  ['SÉRIES', true],
  ['pictures', false],
  ['movies recipes', false],
  ['(*', false],
])('"%s" finds a film server: %s', (search, isFound) => {
  expect(matchesSearch(['Jellyfin', 'Films and series'], search)).toBe(isFound);
});

test.each([
  ['ads', ['adguard-home', 'pi-hole', 'miniflux']],
  ['adblock', ['adguard-home', 'pi-hole']],
  ['an app to block ads', ['adguard-home', 'pi-hole']],
  ['pihole', ['pi-hole']],
  ['password manager', ['vaultwarden']],
  ['dropbox', ['nextcloud', 'syncthing']],
  ['Google Photos', ['immich']],
  ['torrent', ['qbittorrent']],
  ['ynab', ['actual-budget']],
  ['rss', ['freshrss', 'miniflux']],
])('"%s" finds %s', (search, expected) => {
  expect(find(search)).toEqual(expected);
});

test('a name counts more than a mention', () => {
  expect(find('plex')).toEqual(['plex', 'jellyfin']);
  expect(find('sonarr')[0]).toBe('sonarr');
});

test('a similar name does not get the keywords of an app', () => {
  const metadata = { name: 'other', labels: { 'hearth.dev/catalog-source': 'club' } };
  const named = (icon: string) => ({ metadata, spec: { icon } }) as unknown as Package;
  expect(keywordsOfPackage(named('photoprism'))).toContain('google photos');
  expect(keywordsOfPackage(named('ghostfolio'))).toBe('');
});

test('the best apps come first, and each once', () => {
  const offer = (name: string, verdict: Verdict, annotations = {}) => {
    const metadata = { name, labels: { 'hearth.dev/catalog-source': 'club' }, annotations };
    return { metadata, spec: { icon: name }, status: { verdict } } as unknown as Package;
  };
  const listed = listPackages([
    offer('abacus', 'WillNotWork'),
    offer('bell', 'Limited'),
    offer('chalk', 'Works'),
    offer('drum', 'Works'),
    offer('drum.other', 'Works', { 'hearth.dev/listed-as': 'drum' }),
    offer('photoprism', 'Works'),
    ...packages.filter(({ metadata }) => metadata.name === 'vaultwarden'),
  ]);
  expect(listed.map(({ metadata }) => metadata.name).join(' ')).toBe('vaultwarden photoprism drum chalk bell abacus');
});

test('every package has keywords, a purpose and a colour', () => {
  const lacking = packages.filter(({ spec }) => {
    const { id = '' } = findKnownApp(spec.icon) ?? {};
    return !t.search.apps[id] || !t.purposes[id] || !APP_COLOURS[id];
  });
  expect(lacking.map(({ metadata }) => metadata.name)).toEqual([]);
});
