import type { Translation } from '../translation';

export const line: Translation['line'] = {
  title: 'Votre connexion Internet',
  lead: 'Hearth peut déterminer comment joindre votre foyer. Pour cela, il interroge votre routeur, et peut-être un serveur sur Internet.',
  check: 'Vérifier ma connexion',
  checkAgain: 'Vérifier à nouveau',
  checking: 'Interrogation du routeur et d’Internet…',
  failed: 'La connexion n’a pas pu être vérifiée.',
  manual: 'À propos des connexions',
  ways: { Direct: 'Directement', Ipv6: 'Par IPv6', Relay: 'Par un relais', Tailscale: 'Avec Tailscale' },
  works: { Yes: 'possible', No: 'impossible', Unknown: 'incertain' },
  proposed: 'le moyen le plus simple',
  verdict: (way, verdict) => `${way} : ${verdict}`,
  routerAddress: 'Adresse Internet affichée par votre routeur',
  routerAddressHint:
    'Sa page d’état l’appelle adresse Internet ou WAN. S’il n’y affiche aucune adresse IPv4, ou DS-Lite, saisissez 0.0.0.0.',
  compare: 'Comparer',
};
