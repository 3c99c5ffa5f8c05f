import type { Translation } from '../translation';
import { counted, thingsNeedYou } from './numbers';

export const pages: Translation['pages'] = {
  addresses: {
    title: 'Adresses',
    sentence: (working, all) => {
      if (all === 0) return 'Aucune appli n’a encore d’adresse.';
      if (working === all) return 'Toutes les adresses fonctionnent.';
      if (working === 0) return 'Aucune adresse ne fonctionne.';
      return working === 1 ? `1 adresse sur ${all} fonctionne.` : `${working} adresses sur ${all} fonctionnent.`;
    },
    lead: 'Saisissez-les dans n’importe quel navigateur à la maison. Si un appareil ne trouve pas un nom, utilisez le numéro.',
    byNumber: 'Par numéro',
    portBlocked: 'Son port est occupé ou bloqué',
    nameUnknown: 'Les autres appareils ne trouvent pas le nom',
    address: 'Adresse',
    opens: 'Ouvre',
    state: 'État',
    works: 'Fonctionne',
    says: {
      Starting: 'Indique que l’appli démarre',
      Stopped: 'Indique que l’appli est à l’arrêt',
      Failed: 'Indique que l’appli a un problème',
    },
    empty: 'Chaque appli reçoit une adresse quand vous l’installez.',
    shares: {
      title: 'Dossiers partagés',
      lead: 'Ils s’ouvrent dans le gestionnaire de fichiers d’un ordinateur ou d’un téléphone.',
      howTo: 'Comment se connecter',
      byNumber: (address) => `Par numéro : ${address}`,
      notReady: 'Pas prêt',
    },
    network: {
      title: 'Ce que voit le réseau',
      lead: 'Où mène chaque nom quand un appareil de la maison le demande.',
      states: {
        found: (addresses) => `Ce serveur, à ${addresses}`,
        taken: (address) => (address ? `Un autre appareil, à ${address}` : 'Un autre appareil'),
        unannounced: () => 'Nulle part : le serveur ne peut pas annoncer de noms',
        offline: () => 'Nulle part : le serveur n’est pas sur le réseau',
        pending: () => 'Pas encore annoncé',
      },
      advice: {
        taken: 'Renommez cet appareil, ou donnez une autre adresse à l’appli. Hearth réessaie tout seul.',
        unannounced:
          'Installez et démarrez le programme avahi-daemon sur le serveur. En attendant, utilisez les numéros.',
        offline: 'Vérifiez son câble ou son Wi-Fi.',
      },
    },
    certificate: {
      title: 'Adresses sécurisées',
      lead: 'Chaque nom en .local s’ouvre aussi avec https://, et certaines applis en ont besoin. Installez une fois le certificat de votre maison sur chaque appareil, et le navigateur n’affichera plus d’avertissement. Il ne vaut que pour les noms en .local.',
      problem: (problem) => `Les adresses sécurisées ne fonctionnent pas pour le moment : ${problem}.`,
      download: 'Télécharger le certificat',
      code: 'Code QR pour le certificat',
      steps: {
        'iPhone, iPad':
          'Téléchargez-le dans Safari. Dans Réglages, touchez « Profil téléchargé » et installez-le. Activez-le ensuite dans Général, Informations, Réglages des certificats.',
        Android:
          'Téléchargez-le. Dans Paramètres, recherchez « Certificat CA », confirmez, puis choisissez le fichier.',
        Mac: 'Ouvrez le fichier. Dans Trousseaux d’accès, ouvrez « Hearth home authority » et, sous « Se fier », choisissez « Toujours approuver ».',
        Windows:
          'Ouvrez le fichier, choisissez « Installer un certificat » et placez-le dans « Autorités de certification racines de confiance ».',
        'Linux, Firefox':
          'Dans les paramètres du navigateur, recherchez « certificats » et importez le fichier comme autorité pour les sites web.',
      },
    },
  },
  activity: {
    title: 'Activité',
    sentence: 'Ce qui s’est passé à la maison.',
    lead: 'Qui a modifié quoi, et ce que Hearth a fait.',
    everything: 'Tout',
    people: 'Personnes',
    problems: 'Problèmes',
    show: 'Afficher',
    emptyHint: 'Les modifications et les réparations apparaissent ici au fur et à mesure.',
    nothing: 'Rien de tel ne s’est passé récemment',
    older: 'Remonter plus loin',
    object: (kind, name) => `${kind} ${name}`,
    browser: 'Navigateur',
    signedIn: (person) => `${person} a ouvert une session`,
    signedOut: (person) => `${person} a fermé une session`,
  },
  health: {
    title: 'Santé',
    fine: 'Rien n’a besoin de vous.',
    nothingNew: 'Rien de nouveau n’a besoin de vous.',
    needed: thingsNeedYou,
    lead: (time) => `Dernière vérification : ${time}.`,
    checking: 'Vérification complète en cours.',
    again: 'Vérifier à nouveau',
    issues: 'Ce qui a besoin de vous',
    snoozed: 'Reporté',
    solved: 'Résolu ces 7 derniers jours',
    checks: 'Ce que Hearth vérifie',
    allFine: (count) => `${counted(count, 'vérification')} sans aucun problème`,
    what: 'Vérifications',
    names: {
      server: 'Hearth lui-même',
      docker: 'Ce qui fait tourner les applis',
      proxy: 'Ce qui répond aux adresses',
      edge: 'Accès aux applis',
      'docker-disk': 'Espace pour les applis',
      disk: 'Espace pour les données',
      'data-disk': 'Espace sur les autres disques',
      'disk-forecast': 'Temps avant que l’espace manque',
      'disk-writes': 'Écriture des données',
      'data-disk-writes': 'Écriture sur les autres disques',
      'system-disk-writes': 'Écriture sur le système',
      drive: 'Disque physique',
      pool: 'Groupe de disques',
      memory: 'Mémoire vive',
      machine: 'La machine',
      restart: 'Redémarrage',
      admins: 'Admins',
      'time-server': 'Mise à l’heure',
      names: 'Noms sur le réseau',
      paused: 'Pauses',
      question: 'Restes',
      manifests: 'Dossier des fichiers de configuration',
      time: 'Horloge',
      store: 'Données de Hearth',
      copies: 'Leurs copies de secours',
      certificates: 'Certificats',
      objects: 'Tout ce que vous avez configuré',
      controllers: 'Réparations',
    },
  },
};
