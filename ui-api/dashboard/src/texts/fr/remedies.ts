import type { Translation } from '../translation';

export const remedies: Translation['remedies'] = {
  places: {
    changes: 'Comparez les dernières modifications de l’application et de ses fichiers, et annulez-les.',
    registry: 'Connectez-vous au registre si l’image est privée.',
    startup: 'Laissez plus de temps à l’application pour démarrer.',
    updateLogs: 'Consultez les journaux de la nouvelle version avant le retour arrière.',
    waitingUpdate: 'Examinez et installez la mise à jour en attente.',
    usage: 'Voyez quelles applications utilisent le plus de ressources.',
    store: 'Relancez l’importation.',
    notifications: 'Modifiez le canal et envoyez une notification de test.',
    restart: 'Redémarrez le serveur si le problème persiste.',
  },
  port: {
    one: (ports) => `L’application écoute sur le port ${ports}. Utiliser ce port ?`,
    several: (ports) => `L’application écoute sur les ports ${ports}. Lequel Hearth doit-il utiliser ?`,
  },
  fileEdit: {
    edited: (file) => `a modifié ${file}`,
    created: (file) => `a créé ${file}`,
    uploaded: (file) => `a envoyé ${file}`,
    deleted: (file) => `a supprimé ${file}`,
    moved: (file, target) => `a déplacé ${file} vers ${target}`,
    what: 'Le fichier',
    compared: 'Version précédente comparée au fichier actuel :',
    older: 'Hearth ne conserve que la version antérieure à la dernière modification d’un fichier.',
    noPrevious: 'Ce fichier n’a pas de version précédente.',
    same: 'Le fichier correspond déjà à sa version précédente.',
    open: 'Ouvrir dans l’éditeur',
    revert: 'Rétablir',
    title: (file) => `Rétablir ${file} ?`,
    text: 'Ces changements seront appliqués au fichier. Vous pourrez les annuler ensuite dans Modifications.',
    andRestart: 'Rétablir et redémarrer',
    failed: 'Impossible de rétablir le fichier',
  },
  updateLogs: {
    view: 'Voir les journaux de la mise à jour',
    title: 'Journaux de la mise à jour échouée',
    hint: 'Les dernières lignes de chaque service avant le retour arrière. Elles sont conservées jusqu’à la prochaine mise à jour.',
  },
  approvalPassword: {
    own: 'Réinitialiser votre mot de passe de connexion ne change pas votre mot de passe d’approbation. Saisissez votre ancien mot de passe, ou définissez un nouveau mot de passe d’approbation avec cette commande sur le serveur :',
    other:
      'La réinitialisation ne change pas le mot de passe d’approbation de cet administrateur. Pour remplacer un mot de passe d’approbation oublié, exécutez cette commande sur le serveur :',
  },
  hideProgress: 'Masquer la progression',
};
