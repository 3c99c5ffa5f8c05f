/** The guide "Set up VPN on my phone". */
export const phone = {
  all: (page: string) => `See all devices and settings under ${page}`,
  another: 'Add another phone',
  askAdmin: {
    heading: 'An admin needs to set up remote access first.',
    lead: (guide: string) => `Ask an admin to open “${guide}”. This page will then continue automatically.`,
  },
  way: {
    heading: 'First, set up remote access.',
    domain:
      'If you can, set up a domain first. Your phone can then find the server after your public IP address changes, and it keeps internet access while the server is offline.',
    next: {
      wireguard: 'WireGuard gives your phone a VPN connection to this server.',
      ipv6: 'IPv6 is the simplest option for your internet connection, but it only works when your phone is on a network with IPv6. A relay works everywhere, but you have to pay for a small VPS.',
      relay: 'You need a relay: a small VPS that gives your server a public IP address.',
    },
  },
  app: {
    heading: 'Install the WireGuard app on your phone.',
    lead: 'Scan this QR code with your phone’s camera, or tap the link if you’re already on your phone. The app is free and doesn’t need an account.',
    code: 'QR code to download the app',
    link: 'Get the WireGuard app',
  },
  names: {
    label: 'Use the server’s DNS',
    needs: {
      NoDomain: 'Required for .local hostnames. With a custom domain, you wouldn’t need this.',
      NamesLeadElsewhere: 'Required for your domain, because some of its hostnames would otherwise bypass the tunnel.',
    },
    optional: 'Only required for .local hostnames. Hostnames in your domain work without it.',
    outage:
      'If your server is unreachable while the tunnel is on, this device can’t open any websites. Turn off the tunnel if that happens.',
    byNumber: 'This device keeps internet access while the server is offline, but it can only open apps by IP address.',
    safe: 'This device keeps internet access while the server is offline.',
  },
  tunnel: {
    heading: 'Turn on the tunnel in the WireGuard app.',
    lead: 'The QR code is shown only once and expires after five minutes. If you haven’t scanned it, generate a new one.',
    waiting: (name: string) => `Waiting for ${name} to connect.`,
    again: 'Generate new QR code',
  },
  outside: {
    heading: 'Test remote access.',
    steps: [
      'Turn off Wi-Fi on your phone so it uses mobile data.',
      'Keep the tunnel on in the WireGuard app.',
      'Scan this QR code with the camera, or open the link on your phone.',
    ],
    code: 'QR code for the dashboard',
    waiting: (name: string) =>
      `Waiting for ${name} to open Hearth remotely. Connections over your local network don’t count.`,
    trouble:
      'If the page doesn’t load, turn the tunnel off and on again. If that doesn’t help, an admin should check the remote access settings.',
  },
  outdated: (name: string) => `${name} may need a new QR code.`,
  suspended: (name: string) => `${name} can’t connect right now.`,
  done: {
    heading: 'Remote access is working on your phone.',
    opened: (name: string) => `${name} opened Hearth remotely.`,
    keep: (url: string) =>
      `Bookmark ${url} on your phone, and turn on the tunnel when you’re outside your local network.`,
    certificate: 'Some of your apps require HTTPS. To use them, install the certificate on your phone too.',
  },
};
