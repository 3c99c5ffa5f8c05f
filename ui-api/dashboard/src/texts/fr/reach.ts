import type { Translation } from '../translation';

export const reach: Translation['reach'] = {
  title: 'Qui peut accéder à votre maison',
  lead: 'Les appareils de votre réseau et ceux d’un VPN de ce serveur sont considérés comme à la maison.',
  label: 'Le tableau de bord, les applis et les dossiers partagés répondent',
  options: {
    Home: 'À la maison seulement',
    Everybody: 'À tout le monde, même depuis Internet',
    Undecided: 'À tout le monde, pour l’instant',
  },
  networks: {
    label: 'Autres réseaux qui font partie de la maison',
    hint: 'Par exemple 203.0.113.0/24. La page Activité montre l’adresse d’un visiteur refusé.',
  },
  proxies: {
    label: 'Tunnels et proxys',
    hint: 'Les adresses depuis lesquelles ils relaient des visiteurs, qui ne sont alors pas considérés comme à la maison. N’indiquez pas cet appareil.',
  },
  trustedProxies: {
    label: 'Votre propre proxy inverse',
    hint: 'Les adresses depuis lesquelles il se connecte. Hearth croit ce qu’il indique sur ses visiteurs et refuse ceux qui ne sont pas à la maison.',
  },
  proxyUrl: {
    label: 'Adresse du tableau de bord sur votre proxy',
    hint: 'Par exemple https://hearth.example.org. Les invitations et la connexion aux applis l’utilisent, et celles-ci peuvent redémarrer.',
  },
  hostNames: {
    label: 'Autres noms du tableau de bord',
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
    title: 'Protection contre les inconnus',
    sentences: {
      none: 'Hearth tient à l’écart les inconnus venant d’Internet.',
      some: 'Hearth tient à l’écart les inconnus venant d’Internet, avec des exceptions.',
      everybody: 'Hearth ne tient pas à l’écart les inconnus venant d’Internet.',
      unknown: 'Hearth ne peut pas confirmer pour l’instant que les inconnus sont tenus à l’écart.',
    },
    details: {
      none: 'Le tableau de bord, les applis et les dossiers partagés ne répondent qu’à la maison.',
      some: 'Tout le reste de Hearth ne répond qu’à la maison.',
      everybody:
        'Le tableau de bord, les applis et les dossiers partagés répondent à tous ceux que votre routeur laisse passer.',
      unknown: 'Il est réglé pour ne répondre qu’à la maison. Si cela dure, la page Santé en indique la raison.',
    },
    exposed: (names) => `Mis sur Internet : ${names}.`,
    ports: (names) => `Tous ceux que votre routeur laisse passer peuvent accéder aux ports de ${names}.`,
    remote: 'Les appareils de votre réseau privé pour les déplacements sont considérés comme à la maison.',
    relay: 'Les visiteurs qui passent par votre relais ne sont pas considérés comme à la maison.',
    ipv6: 'L’adresse IPv6 du serveur est publiée, et les mêmes règles s’y appliquent.',
    networks: (networks) => `Fait aussi partie de la maison : ${networks}.`,
    friends: 'Les amis qui ont un code peuvent accéder à l’espace de leurs sauvegardes.',
    limits:
      'Cela ne couvre pas les autres programmes de la machine, comme SSH. Les visiteurs qui passent par un tunnel ou un proxy semblent être à la maison tant que vous ne l’avez pas indiqué.',
    hosted:
      'Ce serveur est loué, donc tout le monde peut y accéder depuis Internet. La page de chaque appli indique si la connexion de Hearth la protège.',
    change: 'Choisir qui peut accéder à votre maison',
  },
  openPort: 'Aussi pour tout le monde sur Internet, si votre routeur redirige le port',
};
