import type { Translation } from '../translation';

export const phone: Translation['phone'] = {
  all: (page) => `Tous les appareils et réglages sont sous ${page}`,
  another: 'Ajouter un autre téléphone',
  askAdmin: {
    heading: 'Un administrateur doit d’abord ouvrir un accès à votre maison.',
    lead: (guide) => `Demandez-lui de choisir « ${guide} ». Cette page continue ensuite d’elle-même.`,
  },
  way: {
    heading: 'Ouvrez d’abord un accès à votre maison.',
    domain:
      'Si possible, configurez d’abord un domaine. Votre téléphone retrouve alors votre maison après un changement d’adresse, et garde le reste d’Internet quand le serveur ne répond pas.',
    next: {
      wireguard: 'WireGuard donne à votre téléphone une connexion privée à ce serveur.',
      ipv6: 'IPv6 est la voie la plus simple pour cette ligne, mais votre téléphone a besoin d’IPv6 où qu’il soit. Un relais fonctionne partout, pour un petit loyer.',
      relay: 'Votre maison a besoin d’un relais, une petite machine louée qui lui prête une adresse publique.',
    },
  },
  app: {
    heading: 'Installez l’appli WireGuard sur votre téléphone.',
    lead: 'Scannez ce code avec son appareil photo, ou suivez le lien si vous lisez ceci sur le téléphone. L’appli est gratuite et ne demande aucun compte.',
    code: 'Code pour obtenir l’appli',
    link: 'Obtenir l’appli WireGuard',
  },
  names: {
    label: 'Résoudre tous les noms par le serveur',
    needs: {
      NoDomain: 'Les noms en .local en ont besoin. Avec un domaine, vous pourriez vous en passer.',
      NamesLeadElsewhere: 'Les noms de votre domaine en ont besoin, car sinon certains passent hors du tunnel.',
    },
    optional: 'Seuls les noms en .local en ont besoin. Ceux de votre domaine fonctionnent sans.',
    outage:
      'Tant que le tunnel est activé et que votre serveur ne répond pas, cet appareil n’ouvre aucun site web. Désactivez alors le tunnel.',
    byNumber:
      'Cet appareil garde le reste d’Internet quand le serveur ne répond pas, mais n’ouvre les applis que par numéro.',
    safe: 'Cet appareil garde le reste d’Internet quand le serveur ne répond pas.',
  },
  tunnel: {
    heading: 'Activez le tunnel dans l’appli WireGuard.',
    lead: 'Un code ne s’affiche qu’une fois et dure cinq minutes. Si l’appli ne l’a pas, créez-en un nouveau.',
    waiting: (name) => `En attente que ${name} se connecte.`,
    again: 'Créer un nouveau code',
  },
  outside: {
    heading: 'Ouvrez Hearth de l’extérieur.',
    steps: [
      'Coupez le Wi-Fi du téléphone, pour qu’il utilise les données mobiles.',
      'Laissez le tunnel activé dans l’appli WireGuard.',
      'Scannez ce code avec l’appareil photo, ou ouvrez le lien sur le téléphone.',
    ],
    code: 'Code pour le tableau de bord',
    waiting: (name) => `En attente que ${name} ouvre Hearth de l’extérieur. Votre propre Wi-Fi ne compte pas.`,
    trouble:
      'Si la page ne s’ouvre pas, désactivez puis réactivez le tunnel. Si cela ne suffit pas, un administrateur devrait vérifier l’accès à votre maison.',
  },
  outdated: (name) => `${name} a peut-être besoin d’un nouveau code.`,
  suspended: (name) => `${name} ne peut pas se connecter pour le moment.`,
  done: {
    heading: 'Hearth fonctionne sur votre téléphone, même hors de chez vous.',
    opened: (name) => `${name} a ouvert Hearth de l’extérieur.`,
    keep: (url) => `Ajoutez ${url} à ses favoris, et activez le tunnel en déplacement.`,
    certificate:
      'Certaines de vos applis ont besoin d’une adresse sécurisée. Pour elles, installez aussi le certificat sur le téléphone.',
  },
};
