export const reach = {
  title: 'Access rules',
  lead: 'Devices on your LAN or on this server’s VPN count as local.',
  label: 'Allow access to the dashboard, apps and shared folders from',
  options: {
    Home: 'Local network only',
    Everybody: 'Anywhere, including the internet',
    Undecided: 'Anywhere (not confirmed yet)',
  },
  networks: {
    label: 'Additional local networks',
    hint: 'For example, 203.0.113.0/24. The IP addresses of blocked visitors appear under Activity.',
  },
  proxies: {
    label: 'Tunnels and proxies',
    hint: 'IP addresses that forward outside traffic to this server. Connections from them don’t count as local. Don’t enter the device you’re using now.',
  },
  trustedProxies: {
    label: 'Trusted reverse proxies',
    hint: 'The IP addresses your reverse proxy connects from. Hearth trusts the client addresses it reports and blocks clients that aren’t local.',
  },
  proxyUrl: {
    label: 'Dashboard URL on your reverse proxy',
    hint: 'For example, https://hearth.example.org. Used for invitations and app sign-in. Apps may restart when you change it.',
  },
  hostNames: {
    label: 'Additional dashboard hostnames',
    hint: 'Hostnames that your router or DNS server points to this server. Invitations use the first one.',
  },
  underscoreHeaders: {
    label: 'Allowed request headers with underscores',
    hint: 'Headers with underscores only reach apps if they’re listed here. The hyphenated form of a listed header is dropped.',
  },
  separated: 'Separate multiple entries with commas.',
  save: 'Save',
  saved: 'Saved.',
  failed: 'Couldn’t save the access rules.',
  strangers: {
    title: 'Network access',
    sentences: {
      none: 'Access from the internet is blocked.',
      some: 'Access from the internet is blocked, with exceptions.',
      everybody: 'Hearth isn’t blocking access from the internet.',
      unknown: 'Hearth can’t currently confirm that internet visitors are blocked.',
    },
    details: {
      none: 'The dashboard, apps and shared folders are only available on the local network.',
      some: 'Everything else in Hearth is only available on the local network.',
      everybody: 'The dashboard, apps and shared folders accept any connection your router lets through.',
      unknown: 'Access is set to local network only. If this persists, see Health for the cause.',
    },
    exposed: (names: string) => `Public: ${names}.`,
    ports: (names: string) => `The ports for ${names} are open to any traffic your router lets through.`,
    hostNetwork: (names: string) =>
      `Host networking is on for ${names}. Hearth can take a minute to block a newly opened port, and doesn’t block temporary or shared UDP ports.`,
    remote: 'Devices on your VPN count as local.',
    relay: 'Visitors who connect through your relay don’t count as local.',
    ipv6: 'The server’s IPv6 address is published, and the same rules apply to it.',
    networks: (networks: string) => `Additional local networks: ${networks}.`,
    friends: 'Friends with a code can access their backup space.',
    limits:
      'These rules don’t cover other services on the server, such as SSH. Traffic from a tunnel or proxy looks local until you add it to the access rules.',
    hosted:
      'This server is a VPS, so anyone on the internet can reach it. Each app’s page shows whether it requires Hearth sign-in.',
    change: 'Edit access rules',
  },
  openPort: 'Also allow access from the internet, if your router forwards the port',
};
