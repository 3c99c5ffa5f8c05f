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

/** Words that people type when they do not know the name. None of them is shown. */
export const search = {
  /** What an app does and which services it can replace, by its id in `lib/known-apps.ts`. */
  apps: {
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
    jellyfin: `${FILMS} plex`,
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
    plex: FILMS,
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
  /** By the address of the page. */
  places: {
    '/disks': 'disk drive storage space usb',
    '/usage': 'cpu processor memory ram load slow',
    '/updates': 'upgrade version',
    '/names': 'domain certificate https ip',
    '/settings':
      'updates version restart reboot switch off shut down name time zone language network fixed ip dhcp television tv dlna mail smtp make it safe safety secure security strangers internet firewall hackers',
    '/advanced': 'machine',
  } as Record<string, string>,
  /** What is done on the page of an installed app. */
  appTasks: 'restart stop logs uninstall',
  /** They say nothing about what is wanted. */
  ignored: 'a an and alternative app apps for instead like my of replacement the to',
  inStore: (summary: string) => `In the Store: ${summary}`,
  folder: 'Folder',
};
