/** The guide "Use it on my phone". */
export const phone = {
  all: (page: string) => `All devices and settings are under ${page}`,
  another: 'Add another phone',
  askAdmin: {
    heading: 'An admin has to open a way into your home first.',
    lead: (guide: string) => `Ask one to choose “${guide}”. This page then continues by itself.`,
  },
  way: {
    heading: 'First, open a way into your home.',
    domain:
      'Set up a domain first if you can. Your phone then finds your home after its address has changed, and keeps its other internet while the server is away.',
    next: {
      wireguard: 'WireGuard gives your phone a private connection to this server.',
      ipv6: 'IPv6 is the simplest way for this line, but your phone needs IPv6 wherever it is. A relay works everywhere, and costs a small rent.',
      relay: 'Your home needs a relay: a small rented machine that lends it a public address.',
    },
  },
  app: {
    heading: 'Install the WireGuard app on your phone.',
    lead: 'Scan this code with its camera, or follow the link if you read this on the phone. The app is free and needs no account.',
    code: 'Code for getting the app',
    link: 'Get the WireGuard app',
  },
  names: {
    label: 'Look up all names through the server',
    needs: {
      NoDomain: 'Names that end in .local need this. With a domain, you could do without it.',
      NamesLeadElsewhere: 'The names in your domain need this, because some lead past the tunnel otherwise.',
    },
    optional: 'Only names that end in .local need this. Those in your domain work without it.',
    outage:
      'While the tunnel is on and your server cannot be reached, this device opens no website at all. Turn the tunnel off then.',
    byNumber: 'This device keeps its other internet while the server is away, but opens apps only by number.',
    safe: 'This device keeps its other internet while the server is away.',
  },
  tunnel: {
    heading: 'Turn the tunnel on in the WireGuard app.',
    lead: 'A code is shown only once, and lasts five minutes. If the app does not have it, make a new one.',
    waiting: (name: string) => `Waiting for ${name} to connect.`,
    again: 'Make a new code',
  },
  outside: {
    heading: 'Open Hearth from outside.',
    steps: [
      'Turn Wi-Fi off on the phone, so that it uses mobile data.',
      'Keep the tunnel on in the WireGuard app.',
      'Scan this code with the camera, or open the link on the phone.',
    ],
    code: 'Code for the dashboard',
    waiting: (name: string) => `Waiting for ${name} to open Hearth from outside. Your own Wi-Fi does not count.`,
    trouble:
      'If the page does not open, turn the tunnel off and on. If that does not help, an admin should check the way into your home.',
  },
  outdated: (name: string) => `${name} may need a new code.`,
  suspended: (name: string) => `${name} cannot connect at the moment.`,
  done: {
    heading: 'Hearth works on your phone, also away from home.',
    opened: (name: string) => `${name} has opened Hearth from outside.`,
    keep: (url: string) => `Bookmark ${url} on it, and turn the tunnel on when you are away.`,
    certificate: 'Some of your apps need a secure address. For those, install the certificate on the phone too.',
  },
};
