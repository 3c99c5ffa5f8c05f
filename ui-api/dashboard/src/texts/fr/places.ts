import type { Translation } from '../translation';

export const places: Translation['places'] = {
  tabs: 'Parties de cette rubrique',
  storage: 'Stockage',
  overview: 'Aperçu',
  server: 'Serveur',
  allFiles: 'Tous les fichiers',
  links: 'Liens',
  linksPage: {
    sentence: 'Un lien fonctionne sans compte.',
    lead: 'Si vous le révoquez, il cesse aussitôt de fonctionner.',
  },
  home: {
    issues: 'Voir ce qui vous attend',
    requests: (count) => (count === 1 ? 'Une demande d’appli' : `${count} demandes d’applis`),
    updates: 'Voir les mises à jour',
    noBackup: 'Vos données n’ont pas de sauvegarde',
  },
  addresses: { ofApps: 'Adresses des applis', certificateSteps: 'Comment l’installer sur chaque appareil' },
  findings: (count) =>
    count === 1 ? 'Une vérification a trouvé quelque chose.' : `${count} vérifications ont trouvé quelque chose.`,
};
