import type { Translation } from '../translation';

export const reach: Translation['reach'] = {
  title: 'Règles d’accès',
  lead: 'Les appareils de votre réseau local ou du VPN de ce serveur sont considérés comme locaux.',
  label: 'Accès au tableau de bord, aux applis et aux dossiers partagés',
  options: {
    Home: 'Réseau local uniquement',
    Everybody: 'De partout, y compris Internet',
    Undecided: 'De partout (à confirmer)',
  },
  networks: {
    label: 'Réseaux locaux supplémentaires',
    hint: 'Par exemple 203.0.113.0/24. La page Activité montre l’adresse d’un visiteur refusé.',
  },
  proxies: {
    label: 'Tunnels et proxys',
    hint: 'Adresses IP qui relaient des visiteurs vers ce serveur. Leurs connexions ne sont pas considérées comme locales. N’indiquez pas cet appareil.',
  },
  trustedProxies: {
    label: 'Proxys inverses de confiance',
    hint: 'Les adresses IP de votre proxy inverse. Hearth se fie aux adresses client qu’il transmet et bloque les clients non locaux.',
  },
  proxyUrl: {
    label: 'URL du tableau de bord sur votre proxy',
    hint: 'Par exemple https://hearth.example.org. Les invitations et la connexion aux applis l’utilisent, et celles-ci peuvent redémarrer.',
  },
  hostNames: {
    label: 'Autres noms d’hôte du tableau de bord',
    hint: 'Les noms que votre routeur ou votre DNS dirige vers ce serveur. Les invitations utilisent le premier.',
  },
  underscoreHeaders: {
    label: 'En-têtes de requête avec un tiret bas',
    hint: 'Les applis ne reçoivent que ceux indiqués ici, et ne reçoivent alors pas le même nom écrit avec un tiret.',
  },
  separated: 'S’il y en a plusieurs, séparez-les par des virgules.',
  save: 'Enregistrer',
  saved: 'Enregistré.',
  failed: 'Cela n’a pas pu être enregistré.',
  strangers: {
    title: 'Accès réseau',
    sentences: {
      none: 'L’accès depuis Internet est bloqué.',
      some: 'L’accès depuis Internet est bloqué, avec des exceptions.',
      everybody: 'Hearth ne bloque pas l’accès depuis Internet.',
      unknown: 'Hearth ne peut pas confirmer le blocage pour l’instant.',
    },
    details: {
      none: 'Le tableau de bord, les applis et les dossiers partagés ne sont accessibles que sur le réseau local.',
      some: 'Tout le reste de Hearth n’est accessible que sur le réseau local.',
      everybody:
        'Le tableau de bord, les applis et les dossiers partagés répondent à tous ceux que votre routeur laisse passer.',
      unknown: 'L’accès est limité au réseau local. Si cela dure, la page Santé en indique la raison.',
    },
    exposed: (names) => `Accès public : ${names}.`,
    ports: (names) => `Tous ceux que votre routeur laisse passer peuvent accéder aux ports de ${names}.`,
    hostNetwork: (names) =>
      `Le réseau de l’hôte est activé pour ${names}. Hearth peut mettre une minute à bloquer un port qui vient d’être ouvert, et ne bloque pas les ports UDP temporaires ou partagés.`,
    remote: 'Les appareils de votre VPN sont considérés comme locaux.',
    relay: 'Les visiteurs qui passent par votre relais ne sont pas considérés comme locaux.',
    ipv6: 'L’adresse IPv6 du serveur est publiée, et les mêmes règles s’y appliquent.',
    networks: (networks) => `Autres réseaux locaux : ${networks}.`,
    friends: 'Les amis qui ont un code peuvent accéder à l’espace de leurs sauvegardes.',
    limits:
      'Cela ne couvre pas les autres services du serveur, comme SSH. Le trafic d’un tunnel ou d’un proxy paraît local tant qu’il ne figure pas dans les règles d’accès.',
    hosted:
      'Ce serveur est un VPS, donc tout le monde peut y accéder depuis Internet. La page de chaque appli indique si la connexion de Hearth la protège.',
    change: 'Modifier les règles d’accès',
  },
  openPort: 'Aussi pour tout le monde sur Internet, si votre routeur redirige le port',
};
