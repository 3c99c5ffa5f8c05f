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
  openPort: 'Aussi pour tout le monde sur Internet, si votre routeur redirige le port',
};
