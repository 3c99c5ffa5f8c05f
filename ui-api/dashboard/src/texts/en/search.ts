const ADVERTS = 'ads adblock adblocker ad blocker block adverts advertising trackers dns filter';
const PHOTOS = 'photos pictures gallery albums phone backup google photos icloud flickr';
const FILES = 'files sync cloud storage dropbox google drive onedrive icloud';
const FILMS = 'movies films series tv media server player netflix';
const PASSWORDS = 'password manager vault logins bitwarden 1password lastpass keepass';
const SMART_HOME = 'smart home automation';
const DOWNLOADS = 'torrent bittorrent downloads';
const CODE = 'git code repositories github gitlab';
const NEWS = 'rss feeds news reader feedly';
const BOOKS = 'ebooks books library reader kindle';
const RECIPES = 'recipes cooking meal planner';
const NOTES = 'notes notebook evernote onenote';

/** What the search offers, and the words that users type when they do not know a name. Those words are never shown. */
export const search = {
  /** What an app does and which services it can replace, by its id in `lib/known-apps.ts`. */
  apps: {
    actualbudget: 'budget money finances expenses spending bank ynab',
    adguard: `${ADVERTS} parental control`,
    audiobookshelf: 'audiobooks podcasts audible',
    bitwarden: PASSWORDS,
    calibreweb: BOOKS,
    changedetection: 'price alerts watch websites changes',
    deluge: DOWNLOADS,
    eclipsemosquitto: `${SMART_HOME} mqtt broker`,
    emby: FILMS,
    forgejo: CODE,
    freshrss: NEWS,
    frigate: 'cameras cctv nvr surveillance security doorbell ring nest',
    gitea: CODE,
    homeassistant: `${SMART_HOME} lights heating thermostat google home alexa smartthings`,
    homebridge: `${SMART_HOME} apple homekit siri`,
    immich: PHOTOS,
    jellyfin: `${FILMS} plex hardware transcoding gpu`,
    joplin: NOTES,
    kavita: BOOKS,
    mealie: RECIPES,
    minecraft: 'games server multiplayer realms',
    miniflux: NEWS,
    n8n: 'automation workflows zapier ifttt',
    navidrome: 'music player spotify itunes',
    nextcloud: `${FILES} calendar contacts office`,
    nodered: `${SMART_HOME} flows ifttt`,
    ntfy: 'push notifications alerts pushover',
    owncloud: FILES,
    paperlessngx: 'documents scanner pdf ocr archive invoices bills',
    photoprism: PHOTOS,
    pihole: ADVERTS,
    plex: `${FILMS} hardware transcoding gpu`,
    prowlarr: 'indexers usenet',
    qbittorrent: DOWNLOADS,
    radarr: 'usenet downloads',
    radicale: 'calendar contacts address book caldav carddav google calendar',
    seafile: FILES,
    sonarr: 'usenet downloads',
    syncthing: 'files sync dropbox resilio',
    tandoor: RECIPES,
    transmission: DOWNLOADS,
    trilium: NOTES,
    uptimekuma: 'monitoring status uptime',
    vaultwarden: PASSWORDS,
    zigbee2mqtt: `${SMART_HOME} zigbee hue tradfri`,
  } as Record<string, string>,
  /** The pages, settings and tasks of `pages/shell/palette-destinations.ts`, as they are shown. */
  labels: {
    install: 'Install an app',
    updates: 'Update apps',
    password: 'Change my password',
    secondFactor: 'Set up two-factor authentication (2FA) or a passkey',
    signOut: 'Manage sessions and SSH keys',
    colours: 'Switch between light and dark theme',
    language: 'Change language',
    notifications: 'Set up notifications',
    remote: 'Set up remote access (VPN)',
    phone: 'Set up VPN on my phone',
    upload: 'Upload or download files',
    links: 'Manage share links',
    share: 'Share a folder (SMB)',
    invite: 'Invite or manage users',
    backUp: 'Set up or run a backup',
    restore: 'Restore from a backup',
    disks: 'Manage disks, RAID and SMART',
    problems: 'View issues and system checks',
    drift: 'Compare desired and actual state',
    activity: 'View recent activity',
    usage: 'View CPU and memory usage',
    addresses: 'View app URLs and IP addresses',
    certificate: 'Download the local HTTPS certificate',
    domain: 'Set up a domain or public access',
    reach: 'Configure the firewall',
    updateHearth: 'Update Hearth and the system',
    power: 'Restart or shut down the server',
    name: 'Change the hostname or time zone',
    network: 'Change network settings (static IP)',
    televisions: 'Stream to TVs (DLNA)',
    mail: 'Set up email for apps (SMTP)',
    machines: 'Add a machine',
    support: 'Create a support bundle',
    tokens: 'Create an API token',
    advanced: 'Advanced',
  },
  /** Other words for each of them. */
  words: {
    install:
      'app store add new custom docker compose run file link container image stack third party catalog catalogue import migrate migration casaos runtipi umbrel umbrelos shared database',
    updates: 'updates upgrade version auto automatic rollback roll back downgrade',
    password: 'account login passphrase',
    secondFactor:
      '2fa mfa otp totp two step verification authentication authenticator fingerprint security recovery 2 second webauthn fido2 key codes',
    signOut: 'sign log out logout account profile browser devices public key',
    colours: 'colors colours mode night appearance',
    language: 'english german french spanish deutsch français español',
    notifications:
      'notify alerts warnings messages push email mail phone ntfy webhook channel discord slack heartbeat healthchecks quiet hours',
    remote:
      'vpn remote access outside travel phone wireguard tailscale tunnel relay vps ipv6 cgnat starlink away from home headscale carrier grade double nat isp internet connection test upnp port forwarding cloudflare',
    phone: 'mobile smartphone iphone android tablet',
    upload: 'pictures images videos documents file manager browser explorer thumbnails gallery heic',
    links: 'share sharing send public guest revoke expiry upload file request',
    share: 'shared folders sharing shares network drive nas samba cifs windows mac time machine connect permissions',
    invite:
      'people add users family members forgot reset password disable remove accounts invitation roles admin viewer household',
    backUp:
      'back up backups usb disk target destination schedule retention off site offsite friend cloud s3 backblaze b2 sftp nas restic encryption recovery key verify',
    restore: 'recover lost earlier versions snapshots disaster recovery',
    disks:
      'storage hard drives hdd ssd usb raid mirror pool format erase encrypt eject free space full 1 raid1 nvme encryption luks btrfs mergerfs mount nas nfs health self test scrub file system filesystem check fsck spin down spindown sleep standby hibernation replace',
    problems: 'health problems errors broken status check monitoring diagnostics doctor troubleshooting',
    drift: 'drift desired actual state diff differences manual changes revert keep',
    activity: 'activity history changes who changed events logs audit',
    usage: 'processor ram load slow resource monitor monitoring metrics performance charts graphs traffic',
    addresses: 'ports hostnames names local mdns bonjour avahi reverse proxy caddy nginx traefik shortcuts bookmarks',
    certificate: 'https ssl tls not secure warning certificates root ca authority self signed',
    domain:
      'custom own dynamic dns ddns dyndns duckdns internet publish expose https ssl tls certificates lets let’s encrypt letsencrypt acme port forwarding cloudflare tunnel',
    reach: 'make it safe safety secure security internet hackers network access block ports lan',
    updateHearth: 'updates upgrade version firmware security os debian apt patches unattended',
    power: 'reboot shutdown power turn switch off',
    name: 'settings preferences options server name rename timezone clock date',
    network: 'fixed address dhcp lan ethernet gateway dns',
    televisions: 'tv television upnp media server',
    mail: 'mail server sending',
    machines:
      'machines second computer server join node cluster multiple replicas swarm failover high availability move docker',
    support: 'get help public report forum bug diagnostics',
    tokens: 'tokens access key script command line cli kubectl automation',
    advanced: 'yaml objects resources manifests kinds expert configuration database',
  },
  /** Other words for the recycle bin of a folder. */
  bin: 'trash recycle bin rubbish wastebasket deleted files undelete restore',
  /** What is done on the page of an installed app. */
  appTasks:
    'restart stop logs uninstall terminal shell console exec environment variables env limits permissions gpu devices sso single sign on oidc openid connect oauth registry credentials auto repair desired actual state private',
  /** They say nothing about what is wanted. */
  ignored: 'a an and alternative app apps for instead like my of replacement the to',
  inStore: (summary: string) => `App Store: ${summary}`,
  folder: 'Folder',
  manual: (page: string) => `Manual: ${page}`,
  needsApp: 'Available after you install an app',
  files: {
    searching: 'Searching your files…',
    incomplete: 'No results, but some folders couldn’t be searched.',
    more: 'There may be more matching files',
    moreHint: 'Search within a folder to see all matches.',
  },
};
