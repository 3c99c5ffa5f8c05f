export const line = {
  title: 'Your internet line',
  lead: 'Hearth can find out how your home can be reached. For that it asks your router, and perhaps a server on the internet.',
  check: 'Check my line',
  checkAgain: 'Check again',
  checking: 'Asking the router and the internet…',
  failed: 'The line could not be checked.',
  manual: 'About lines',
  ways: { Direct: 'Directly', Ipv6: 'Over IPv6', Relay: 'Through a relay', Tailscale: 'With Tailscale' },
  works: { Yes: 'possible', No: 'not possible', Unknown: 'not certain' },
  proposed: 'the simplest way',
  verdict: (way: string, verdict: string) => `${way}: ${verdict}`,
  routerAddress: 'Internet address that your router shows',
  routerAddressHint:
    'Its status page calls it the internet or WAN address. If it shows no IPv4 address there, or DS-Lite, enter 0.0.0.0.',
  compare: 'Compare',
};
