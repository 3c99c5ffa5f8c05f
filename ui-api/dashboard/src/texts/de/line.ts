import type { Translation } from '../translation';

export const line: Translation['line'] = {
  title: 'Dein Internetanschluss',
  lead: 'Hearth kann herausfinden, wie dein Zuhause erreichbar ist. Dazu fragt es deinen Router und vielleicht einen Server im Internet.',
  check: 'Meinen Anschluss prüfen',
  checkAgain: 'Erneut prüfen',
  checking: 'Router und Internet werden gefragt …',
  failed: 'Der Anschluss konnte nicht geprüft werden.',
  manual: 'Über Anschlüsse',
  ways: { Direct: 'Direkt', Ipv6: 'Über IPv6', Relay: 'Über ein Relay', Tailscale: 'Mit Tailscale' },
  works: { Yes: 'möglich', No: 'nicht möglich', Unknown: 'nicht sicher' },
  proposed: 'der einfachste Weg',
  verdict: (way, verdict) => `${way}: ${verdict}`,
  routerAddress: 'Internetadresse, die dein Router anzeigt',
  routerAddressHint:
    'Auf seiner Statusseite heißt sie Internet- oder WAN-Adresse. Steht dort keine IPv4-Adresse oder DS-Lite, gib 0.0.0.0 ein.',
  compare: 'Vergleichen',
};
