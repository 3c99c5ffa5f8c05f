import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { siteFiles } from '../../../manual/site.ts';
import { rememberRole } from '../../api/role';
import { t } from '../../texts/texts';
import { listDestinations } from './palette-destinations';
import { listManualSections, rankResults } from './palette-ranking';
import { listSettings } from './palette-settings';

beforeEach(() => void vi.stubGlobal('document', { documentElement: { dataset: {} } }));
afterEach(() => {
  rememberRole(null);
  vi.unstubAllGlobals();
});

const sections = listManualSections(JSON.parse(String(siteFiles().get('headings.json'))));
const OFFERS = [
  { label: 'Home Assistant', keywords: t.search.apps.homeassistant },
  { label: 'Jellyfin', keywords: t.search.apps.jellyfin },
  { label: 'Vaultwarden', keywords: t.search.apps.vaultwarden },
  { label: 'Portainer' },
  { label: 'SmartDNS' },
  { label: 'Nginx Proxy Manager', description: 'A reverse proxy' },
];

/** Returns where each result leads. */
function search(words: string, apps = ['wiki']): string[] {
  return rankResults<{ label: string; path: string }>(words, {
    features: [...listDestinations(), ...listSettings()],
    apps: apps.map((names) => ({ names, resultFor: ({ label, tab }) => ({ label, path: `${names}/${tab}` }) })),
    withoutApp: ({ label }) => ({ label, path: 'no app' }),
    offers: OFFERS.map((offer) => ({ ...offer, path: offer.label })),
    manual: sections.map((section) => ({ ...section, path: section.url.replace(/^.manual.|\.html.*/g, '') })),
  }).map(({ path }) => path);
}

/** The standard names of features, by the page, app tab or manual page that has them. */
const TERMS = {
  '/disks':
    'SMART, S.M.A.R.T., RAID, RAID 1, mirror, storage pool, mergerfs, btrfs, ext4, NTFS, LUKS, NFS, NAS, fsck, scrub, spin down, format disk, eject, disk temperature, temperature',
  '/shares': 'SMB, Samba, CIFS, Time Machine, quota, network drive, recycle bin, ACL',
  '/files': 'file manager, upload, thumbnails',
  '/phone-backup': 'phone backup, photo backup, camera upload',
  '/drift': 'drift, desired state, configuration drift',
  '/links': 'share link, file request',
  '/backups':
    'backup, restore, restic, S3, Backblaze, off-site backup, retention, backup schedule, recovery key, ransomware, append-only, disaster recovery, snapshot',
  '/remote':
    'VPN, WireGuard, Tailscale, Headscale, CGNAT, double NAT, port forwarding, UPnP, IPv6, DS-Lite, VPS relay, remote access',
  '/names':
    'domain, DDNS, dynamic DNS, HTTPS, SSL, TLS, Let’s Encrypt, ACME, certificate, root CA, wildcard certificate, mDNS, Caddy, shortcuts, Cloudflare Tunnel',
  '/names?reach=true': 'firewall, reverse proxy, ufw, trusted networks, VLAN, Nginx Proxy Manager',
  '/settings': 'static IP, DHCP, DNS server, hostname, time zone, timezone, reboot, shutdown, DLNA, SMTP',
  '/settings/machines': 'cluster, node, Swarm, high availability, replicas',
  '/account':
    'SSH, SSH key, 2FA, TOTP, MFA, passkey, WebAuthn, YubiKey, sessions, dark mode, language, keyboard shortcuts',
  '/people': 'users, invite, roles, reset password',
  '/notifications': 'notifications, alerts, ntfy, webhook, Discord, heartbeat, quiet hours',
  '/health': 'health checks, diagnostics, disk space, CPU temperature',
  '/activity': 'audit log, activity',
  '/usage': 'CPU, RAM, metrics, graphs',
  '/updates': 'updates, automatic updates, unattended upgrades, Watchtower, security updates',
  '/store': 'App Store, Docker Compose, docker run, custom app, CasaOS, migrate, third-party catalog',
  '/advanced': 'YAML, manifests',
  '/settings/git': 'GitOps',
  '/advanced/access': 'API, API token, kubectl, CLI',
  '/advanced/machine': 'TRIM, inotify, laptop lid, journald',
  '/advanced/support': 'support bundle',
  'wiki/terminal': 'terminal, shell, console, docker exec',
  'wiki/logs': 'logs, container logs',
  'wiki/updates': 'rollback',
  'wiki/changes': 'revisions, revert',
  'wiki/overview': 'SSO, single sign-on, OIDC, OpenID Connect, OAuth, uninstall',
  'wiki/configuration':
    'GPU, hardware transcoding, Quick Sync, USB passthrough, environment variables, PUID, bind mount, port mapping, host network, capabilities, memory limit, CPU limit, private registry, registry credentials, access control',
  'storage/encryption': 'TPM',
  'apps/databases': 'shared databases, PostgreSQL',
  'apps/compose': 'Gluetun',
  'backup/setup': 'hooks',
  'operate/docker': 'daemon.json, user namespaces',
  'operate/system': 'UPS',
  'start/appliance': 'appliance image',
  'reference/tested-platforms': 'Raspberry Pi, Proxmox',
  'automation/ci': 'CI',
};

test('every feature is among the first three results for its standard names', () => {
  const cases = Object.entries(TERMS).flatMap(([path, terms]) => terms.split(', ').map((term) => ({ term, path })));
  const missed = cases.filter(({ term, path }) => !search(term).slice(0, 3).includes(path));
  expect(missed.map(({ term }) => `${term}: ${search(term).slice(0, 3)}`)).toEqual([]);
});

test.each([
  ['OIDC', 'users/sso'],
  ['OpenID Connect', 'users/sso'],
  ['API key', 'automation/cli'],
  ['API key', '/advanced/access'],
])('"%s" finds %s', (words, path) => expect(search(words)).toContain(path));

test('every page of the manual is found by its title', () => {
  const pages = sections.filter(({ url }) => !url.includes('#'));
  expect(pages.filter(({ url, label }) => !search(label).some((path) => url === `/manual/${path}.html`))).toEqual([]);
});

test('features rank above App Store entries, unless an app is searched for by name or purpose', () => {
  const first = ['smart', 'gpu', 'reverse proxy', 'jellyfin', 'portainer', 'password manager', 'smart home'];
  expect(first.map((words) => search(words)[0])).toEqual([
    '/disks',
    'wiki/configuration',
    '/names?reach=true',
    'Jellyfin',
    'Portainer',
    'Vaultwarden',
    'Home Assistant',
  ]);
});

test('an app tab is offered for the named app, for several apps, or before any is installed', () => {
  const tabs = (words: string, apps: string[]) =>
    search(words, apps).filter((path) => /(wiki|blog).terminal|^no app/.test(path));
  expect(tabs('bash', ['wiki', 'blog'])).toEqual(['wiki/terminal', 'blog/terminal']);
  expect(tabs('blog bash', ['wiki', 'blog'])).toEqual(['blog/terminal']);
  expect(tabs('bash', [])).toEqual(['no app']);
  expect(search('blog', ['blog'])).not.toContain('blog/overview');
});

test('a member is not offered settings that need an admin', () => {
  rememberRole({ name: 'ben', role: 'member' });
  const results = ['smart', 'ufw', 'vaapi', 'inotify'].flatMap((words) => search(words));
  expect(results.filter((path) => path.startsWith('wiki/') || /^.(disks|names|advanced)/.test(path))).toEqual([]);
});
