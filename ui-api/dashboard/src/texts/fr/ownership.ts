import type { Translation } from '../translation';

export const ownership: Translation['ownership'] = {
  inFolder: (file) => `${file} dans le dossier des manifestes`,
  inGit: (file, source) => `${file} dans la source Git ${source}`,
  managedBy: (origin) => `Géré par ${origin}.`,
  objectManagedBy: (name, origin) => `${name} est géré par ${origin}.`,
  editThere: 'Faites les modifications durables dans ce fichier.',
  willBeReverted: 'Cette modification sera annulée',
  reverted: (fields) => `Hearth annule les modifications directes de : ${fields}. Modifiez plutôt le fichier.`,
  recreated: 'Hearth recrée la ressource après sa suppression. Retirez-la plutôt du fichier.',
  overridden:
    'Votre restriction est maintenue comme dérogation jusqu’à ce que le fichier concorde ou qu’un administrateur la lève.',
  continueAnyway: 'Continuer quand même',
  cancel: 'Annuler',
  canceled: (file) => `Rien n’a été modifié. Modifiez plutôt ${file}.`,
  overrides: 'Dérogations',
  override: (name, description) => `${name} : ${description}`,
  holds: (origin) => `Prévaut sur ${origin} jusqu’à ce que le fichier concorde.`,
  setBy: (name) => `Définie par ${name},`,
  clear: 'Lever la dérogation',
  clearEffect: (origin) =>
    `Hearth applique de nouveau ${origin}. Cela peut démarrer une app, rendre leur accès à des utilisateurs ou recréer une ressource supprimée.`,
  clearFailed: 'Impossible de lever la dérogation',
  version: {
    differs: (declared, running) => `Le fichier déclare ${declared}, mais ${running} est installée`,
    rollBack: (declared) => `Revenir à ${declared}`,
    waiting: 'Ces modifications attendent la version retenue :',
    rollbackHint:
      'La version précédente risque de ne pas fonctionner avec les données actuelles. Un retour en arrière restaure les données d’avant la mise à jour.',
    retryHint: (running) => `La version déclarée est en attente. Réessayez ou déclarez ${running} dans le fichier.`,
  },
};
