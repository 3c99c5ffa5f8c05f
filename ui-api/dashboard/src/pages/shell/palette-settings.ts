/**
 * The settings that the search finds, under the labels that their pages show.
 *
 * The keywords are never displayed. They are technical terms that are used in English in every language, and they are kept
 * here so that they load with the search.
 */
import { isMember } from '../../api/role';
import { isHosted } from '../../api/sign-in';
import { type AppTab, canVisit, paths } from '../../paths';
import { t } from '../../texts/texts';

export interface Setting {
  label: string;
  keywords: string;
}

/** `admin` hides a setting from members, and `lan` hides it on a VPS. */
type Limit = 'admin' | 'lan';
type Row = [label: string, keywords: string, ...limits: Limit[]];

function listAvailable<Place extends string>(rows: Partial<Record<Place, Row[]>>) {
  return (Object.entries(rows) as [Place, Row[]][]).flatMap(([place, list]) =>
    list
      .filter(([, , ...limits]) => !(isMember() && limits.includes('admin')) && !(isHosted() && limits.includes('lan')))
      .map(([label, keywords]) => ({ place, label, keywords })),
  );
}

const accountRows = (): Record<string, Row[]> => ({
  [paths.account]: [
    [t.account.passkeys, 'webauthn fido2 yubikey hardware security key'],
    [t.account.sshKeys, 'authorized keys sftp scp rsync', 'lan'],
    [t.account.sessions, 'signed in devices'],
    [t.account.keys, 'keyboard shortcuts hotkeys'],
  ],
  [paths.users]: [
    [t.users.columns.role, 'rbac permissions administrator'],
    [t.users.connections, 'ssh sftp smb access login', 'lan'],
  ],
  [paths.git]: [[t.git.connect, 'gitops github gitlab gitea forgejo flux sops renovate deploy key', 'admin']],
  [paths.notifications]: [
    [t.notifications.form.hasQuietHours, 'do not disturb mute'],
    [t.notifications.form.transport, 'ntfy webhook email alerts heartbeat dead man switch'],
  ],
});

const networkRows = (): Record<string, Row[]> => ({
  [paths.addresses]: [
    [t.domain.title, 'wildcard certificate dns challenge provider subdomain rfc2136', 'admin'],
    [t.exposure.title, 'public apps expose internet port forwarding', 'admin', 'lan'],
    [t.shortcuts.title, 'external links bookmarks proxy host', 'admin'],
    [t.pages.addresses.network.title, 'mdns zeroconf multicast discovery', 'lan'],
  ],
  [paths.reach]: [
    [
      t.reach.networks.label,
      'firewall trusted allowlist whitelist subnet vlan cidr ufw nftables iptables',
      'admin',
      'lan',
    ],
    [t.reach.proxyUrl.label, 'external reverse proxy manager nginx traefik caddy haproxy npm', 'admin', 'lan'],
  ],
  [paths.remote]: [
    [t.line.title, 'cgnat double nat public ip isp', 'admin'],
    [t.remote.wireguard.title, 'wireguard vpn server peer qr code split tunnel', 'admin'],
    [t.remote.wireguard.openPort, 'upnp nat pmp port forward forwarding router', 'admin'],
    [t.remote.wireguard.endpoint, 'wireguard endpoint', 'admin'],
    [t.remote.ipv6.title, 'ds lite dslite prefix aaaa', 'admin'],
    [t.remote.relay.title, 'vps relay tunnel cgnat', 'admin'],
    [t.remote.tailscale.title, 'headscale tailnet mesh', 'admin'],
  ],
});

const storageRows = (): Record<string, Row[]> => ({
  [paths.disks]: [
    [t.storage.drives.title, 'smart drive disk health temperature temp wear bad sectors ext4 xfs ntfs exfat partition'],
    [t.sleep.after, 'spin down idle hdparm power saving'],
    [t.storage.places.title, 'move data location directory volumes'],
  ],
  [paths.phoneBackup]: [
    [t.photos.backup.title, 'phone photo backup camera roll upload auto sync iphone ios android photosync', 'lan'],
  ],
  [paths.shares]: [
    [t.shares.timeMachine, 'macos apple backup quota', 'lan'],
    [t.shares.recycleBin, 'trash', 'lan'],
    [t.shares.who, 'folder permissions acl read only', 'admin', 'lan'],
    [t.shares.connect.title, 'map mount network drive smb finder explorer wsdd', 'lan'],
  ],
  [paths.backups]: [
    [t.backups.settings.schedule, 'backup cron nightly frequency retention prune'],
    [t.backups.settings.tests, 'backup verify verification integrity'],
    [t.backups.settings.appendOnly, 'immutable ransomware append only backup'],
    [t.backups.target.key, 'backup encryption password repository'],
    [t.friends.title, 'buddy backup space quota'],
  ],
  [paths.health]: [
    [t.disk.title, 'disk space usage full cleanup prune images storage'],
    [t.pages.health.checks, 'cpu temperature overheating throttling sensors clock ntp oom'],
  ],
});

const systemRows = (): Record<string, Row[]> => ({
  [paths.settings]: [
    [t.settings.machine.zone, 'timezone tz utc'],
    [t.settings.machine.name, 'hostname'],
    [t.settings.network.title, 'static ip dhcp netmask subnet gateway dns server nameserver interface', 'lan'],
    [t.settings.televisions.title, 'dlna minidlna', 'lan'],
    [t.settings.mail.title, 'smtp email relay'],
  ],
  [paths.updates]: [
    [t.update.policy.title, 'auto update watchtower'],
    [t.machine.settings.updates.label, 'unattended upgrades', 'admin'],
  ],
  [paths.machine]: [
    [t.machine.settings.lid.label, 'laptop lid suspend'],
    [t.machine.settings.journal.label, 'journald systemd log size'],
    [t.machine.settings.watches.label, 'inotify sysctl'],
    [t.machine.settings.trim.label, 'ssd trim fstrim discard'],
  ],
  [paths.drift]: [[t.drift.title, 'configuration drift reconciliation']],
  [paths.ownBackup]: [[t.ownBackup.title, 'configuration database config backup export sqlite']],
  [paths.store]: [
    [t.add.own.title, 'docker compose run yaml stack portainer'],
    [t.add.sources, 'third party catalog app store repository community', 'admin'],
    [t.add.bring.title, 'migrate import existing containers casaos umbrel runtipi', 'admin'],
  ],
});

/** The settings of the server and the account that the signed-in user can change. */
export function listSettings(): (Setting & { path: string })[] {
  return listAvailable({ ...accountRows(), ...networkRows(), ...storageRows(), ...systemRows() })
    .filter(({ place }) => canVisit(place))
    .map(({ place, ...setting }) => ({ ...setting, path: place }));
}

const field = (path: string) => t.form.app[`spec.${path}`]?.label ?? path;

const appRows = ({ tabs } = t.details, { form, parts } = t.configuration): Record<AppTab, Row[]> => ({
  logs: [[tabs.logs, 'container docker output stdout stderr debug']],
  terminal: [[tabs.terminal, 'shell console docker exec bash tty command']],
  schedules: [[tabs.schedules, 'cron job scheduled task command restart']],
  status: [[tabs.status, 'containers events health check healthcheck crash']],
  usage: [[tabs.usage, 'cpu memory ram stats']],
  updates: [[tabs.updates, 'version rollback roll back downgrade snapshot']],
  changes: [[tabs.changes, 'history revisions undo revert diff']],
  files: [[tabs.files, 'config file editor volumes appdata']],
  configuration: [
    [tabs.configuration, 'settings edit compose yaml manifest rename'],
    [parts.title, 'environment variables env vars docker image tag puid pgid'],
    [t.access.title, 'access control forward auth authentication private'],
    [field('access.publicPaths'), 'bypass auth public paths'],
    [field('permissions.internet'), 'offline outbound egress isolation'],
    [field('permissions.folders'), 'bind mount volume media library', 'admin'],
    [field('permissions.ports'), 'port mapping publish tcp udp', 'admin'],
    [
      `${field('permissions.devices')} (GPU, USB)`,
      'gpu igpu hardware transcoding acceleration vaapi quick sync quicksync dri usb device passthrough zigbee serial',
      'admin',
    ],
    [field('permissions.apps'), 'container network link', 'admin'],
    [field('permissions.capabilities'), 'cap add net admin privileged', 'admin'],
    [field('permissions.lan'), 'lan private ip blocked connection refused', 'admin'],
    [field('permissions.hostNetwork'), 'network mode networking', 'admin'],
    [field('permissions.mail'), 'mail', 'admin'],
    [field('mainPort'), 'container listen internal', 'admin'],
    [field('webPort'), 'change http', 'admin'],
    [field('hostNames'), 'custom hostname alias virtual host', 'admin'],
    [form.memory, 'ram resource limits quota'],
    [form.processor, 'cores resource limits quota'],
    [form.processes, 'pids'],
    [field('healthDeadlineSeconds'), 'deadline'],
    [field('migrationDeadlineSeconds'), 'deadline'],
    [field('imagePullSecrets'), 'private registry docker hub login ghcr pull secret'],
    [field('backup.mode'), 'freeze pause stop restart downtime'],
    [field('dataPolicy'), 'keep delete data'],
    [field('driftPolicy'), 'auto repair self healing reconcile'],
  ],
  overview: [
    [t.oidc.label, 'sso oidc openid connect oauth oauth2 identity provider'],
    [t.appPages.title, 'additional web ui webui', 'admin'],
    [tabs.overview, `start remove ${t.search.appTasks}`],
  ],
});

/** The tabs and settings that every installed app has. */
export function listAppSettings(): (Setting & { tab: AppTab })[] {
  return listAvailable(appRows()).map(({ place, ...setting }) => ({ ...setting, tab: place }));
}
