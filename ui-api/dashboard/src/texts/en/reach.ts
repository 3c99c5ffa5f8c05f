export const reach = {
  title: 'Who can reach your home',
  lead: 'Devices in your own network and in a VPN of this server are at home.',
  label: 'The dashboard, apps and shared folders answer',
  options: { Home: 'Only at home', Everybody: 'Everybody, also from the internet', Undecided: 'Everybody, for now' },
  networks: {
    label: 'More networks that count as home',
    hint: 'For example 203.0.113.0/24. Activity shows the address of a visitor who was refused.',
  },
  proxies: {
    label: 'Tunnels and proxies',
    hint: 'The addresses from which they pass on visitors, who then do not count as being at home. Do not name this device.',
  },
  trustedProxies: {
    label: 'Your own reverse proxy',
    hint: 'The addresses from which it connects. Hearth believes what it reports about its visitors, and refuses those who are not at home.',
  },
  proxyUrl: {
    label: 'Address of the dashboard at your proxy',
    hint: 'For example https://hearth.example.org. Invitations and the sign-in of apps use it, and apps may restart.',
  },
  hostNames: {
    label: 'More names of the dashboard',
    hint: 'Names that your router or DNS leads to this server. Invitations use the first.',
  },
  underscoreHeaders: {
    label: 'Request headers with an underscore',
    hint: 'Apps get only those listed here, and then not the same name with a hyphen.',
  },
  separated: 'Separate several with commas.',
  save: 'Save',
  saved: 'Saved.',
  failed: 'That could not be saved.',
  strangers: {
    title: 'Safety from strangers',
    sentences: {
      none: 'Hearth keeps strangers on the internet out.',
      some: 'Hearth keeps strangers on the internet out, with exceptions.',
      everybody: 'Hearth does not keep strangers on the internet out.',
      unknown: 'Hearth cannot confirm right now that strangers are kept out.',
    },
    details: {
      none: 'The dashboard, the apps and the shared folders answer only at home.',
      some: 'Everything else in Hearth answers only at home.',
      everybody: 'The dashboard, the apps and the shared folders answer everybody whom your router lets through.',
      unknown: 'It is set to answer only at home. If this does not clear up, Health shows why.',
    },
    exposed: (names: string) => `Put on the internet: ${names}.`,
    ports: (names: string) => `Everybody whom your router lets through can reach the ports of ${names}.`,
    remote: 'Devices in your private network for the road count as being at home.',
    relay: 'Visitors who come through your relay do not count as being at home.',
    ipv6: 'The server’s IPv6 address is published, and the same rules hold there.',
    networks: (networks: string) => `Also counted as home: ${networks}.`,
    friends: 'Friends who have a code can reach the space for their backups.',
    limits:
      'This does not cover other programs on the machine, such as SSH. Visitors who come through a tunnel or proxy look as if they were at home, until you name it.',
    hosted:
      'This is a rented server, so everybody on the internet can reach it. The page of each app says whether Hearth’s sign-in protects it.',
    change: 'Choose who can reach your home',
  },
  openPort: 'Also for everybody on the internet, if your router forwards the port',
};
