import type { Translation } from '../translation';
import { de } from './numbers';

export const friends: Translation['friends'] = {
  title: 'Espace pour les amis',
  lead: 'Gardez ici les sauvegardes d’un autre Hearth. Vous ne pouvez pas les lire, et ce qui est supprimé là-bas reste ici 30 jours.',
  offer: 'Offrir de l’espace',
  name: 'Pour qui',
  quota: 'Taille maximale, en Go',
  address: 'Nom ou adresse de votre maison sur Internet',
  addressHint:
    'Le mieux est un nom qui suit votre adresse, comme celui de l’accès à distance. Après un changement, envoyez un nouveau code.',
  disk: 'Disque',
  dataDisk: 'Le disque des données de Hearth',
  used: (used, quota) => `${used} sur ${quota}`,
  deleted: (size) => `Dont ${size} de données supprimées, conservées 30 jours.`,
  space: 'Espace',
  lastBackup: 'Dernière sauvegarde',
  unknown: 'Pas encore d’information',
  unknownSize: 'Une part inconnue',
  noBackup: 'Aucune n’est encore arrivée',
  reachedAt: 'Joignable à',
  starting: 'Préparation',
  needsApproval: 'Cela ouvre un port sur Internet, un admin doit donc l’approuver.',
  code: {
    first: 'Afficher le code',
    again: 'Nouveau code',
    ends: 'L’ancien code cesse de fonctionner, votre ami devra donc saisir le nouveau. Les sauvegardes sont conservées.',
    make: 'Créer un nouveau code',
    name: 'le code',
    send: 'Envoyez-le en privé. Votre ami choisit « Ami » comme emplacement de sauvegarde et y colle le code. Il ne s’affiche que cette fois.',
  },
  undo: {
    open: 'Annuler des suppressions',
    lead: 'À utiliser si les sauvegardes de votre ami ont été détruites, après avoir créé un nouveau code. Ce qui a été supprimé depuis ce jour-là revient, et les sauvegardes plus récentes sont considérées comme supprimées.',
    day: 'Revenir au début de ce jour',
    submit: 'Revenir à ce jour',
    done: (time) => `L’espace est revenu à son état du ${time}.`,
  },
  remove: {
    open: 'Retirer',
    title: (name) => `Ne plus garder les sauvegardes ${de(name)} ?`,
    lead: 'Plus aucune sauvegarde n’arrive, et votre ami ne peut plus en restaurer. Si vous avez ouvert un port pour cela sur votre routeur, vous pouvez le fermer.',
    alsoFiles: 'Supprimer aussi les sauvegardes, définitivement',
  },
};
