import type { Translation } from '../translation';
import { counted, de } from './numbers';

export const restores: Translation['restores'] = {
  thisServer: (name) => `ce serveur (${name})`,
  otherServer: (name) => `un autre serveur (${name})`,
  from: (time, maker) => `À partir de la sauvegarde du ${time}, faite par ${maker}`,
  passedOver: (count, cause) =>
    `${counted(count, 'sauvegarde plus récente est écartée', 'sauvegardes plus récentes sont écartées')} : ${cause}`,
  causes: {
    Empty: 'aucun fichier',
    OtherInstallation: 'd’un serveur différent',
    OtherObject: 'd’une autre appli ou d’un autre dossier du même nom',
    AfterMassChange: 'après la modification ou la disparition de nombreux fichiers',
    Damaged: 'données endommagées',
    FutureDated: 'date dans le futur, vérifiez l’horloge',
    Incomplete: 'beaucoup de fichiers manquent',
  },
  changes: (added, changed, removed) =>
    `${counted(added, 'nouveau', 'nouveaux')}, ${counted(changed, 'modifié')}, ${counted(removed, 'supprimé')}`,
  keptFiles: {
    size: (count, size) =>
      `${count === 1 ? '1 fichier remplacé occupe' : `${count} fichiers remplacés occupent`} ${size}.`,
    keep: 'Conserver les fichiers',
    discard: 'Supprimer les fichiers remplacés',
    discarding: 'Suppression des fichiers remplacés…',
    title: 'Supprimer les fichiers remplacés ?',
    effect:
      'Cela supprime définitivement les fichiers que cette restauration a conservés avec « before-restore » dans leur nom. Ils sont peut-être la seule copie des modifications faites après la sauvegarde. Les fichiers modifiés ou renommés depuis ne sont pas supprimés.',
  },
  flaws: {
    isDamaged: 'Endommagée',
    isIncomplete: 'Incomplète',
    isFutureDated: 'Datée dans le futur, vérifiez l’horloge',
    isHeld: 'Conservée : la dernière avant la modification de nombreux fichiers',
  },
  recommended: 'Recommandée',
  diskAbsent: (disk, items) =>
    `Le disque ${disk} n’est pas branché. Il est nécessaire pour ${items}. Branchez-le, ou indiquez qu’il est perdu.`,
  diskUnapproved: (disk, items) => `Approuvez le disque ${disk}. La restauration continuera alors avec ${items}.`,
  diskNotReady: (disk, items) =>
    `Le disque ${disk} n’est pas prêt et doit peut-être être déverrouillé. La restauration continuera ensuite avec ${items}.`,
  waitsForFolder: (items) => `La restauration continuera avec ${items} dès que les dossiers seront prêts.`,
  waiting: 'Le reste attend un disque ou un dossier.',
  seeHome: 'Voir les détails sur l’Accueil.',
  seeDisks: 'Voir les disques',
  checklist: {
    title: 'Liste de contrôle après la restauration',
    lead: 'Ce serveur a été restauré depuis une sauvegarde. Chaque tâche disparaît une fois terminée.',
    empty: 'Il ne reste rien à faire après une restauration.',
    restored: 'Ce serveur a été restauré depuis une sauvegarde.',
    left: (count) => `Il reste ${counted(count, 'point', 'points')} à traiter.`,
    onlyNotes: 'Voyez ce qui a changé.',
    open: 'Ouvrir la liste',
    tasks: 'À faire',
    view: 'Voir',
    devices: 'Appareils VPN désactivés',
    links: 'Liens de partage désactivés',
    disabled: 'Désactivé après une restauration',
    disabledHint:
      'Certains ont peut-être été révoqués après la sauvegarde. Ne réactivez que ceux qui doivent garder l’accès.',
    owned: (name, owner) => `${name} (${owner})`,
    lastSeen: (date) => `Dernière connexion : ${date}`,
    expires: (date) => `Expiration : ${date}`,
    onlyOwner: (owner) => `Ce lien ne peut être réactivé que par ${owner}`,
    selectFirst: 'Sélectionnez au moins une entrée.',
    notAllowed: 'Vous ne pouvez pas réactiver certaines des entrées sélectionnées.',
    enable: 'Réactiver',
    enableEffect: 'Ces éléments fonctionneront de nouveau comme avant :',
    remove: 'Supprimer',
    removeEffect: 'Ces éléments seront supprimés :',
    notes: 'Bon à savoir',
    dismiss: 'Masquer la liste',
    dismissEffect:
      'Ses tâches et ses remarques ne sont plus affichées. Les problèmes en cours restent sur l’accueil, et les appareils et liens désactivés restent listés ici.',
  },
  lost: {
    open: 'Marquer le disque comme perdu',
    title: (disk) => `Nouvel emplacement pour les données ${de(disk)}`,
    effect: (items) => `Hearth retire ce disque de sa configuration et restaure ${items} au nouvel emplacement.`,
    place: 'Nouvel emplacement',
    hint: 'Pour utiliser un nouveau disque, ajoutez-le d’abord dans Disques. Si vous choisissez un NAS, les applis vont sur le disque système.',
    otherParts: 'Autres disques du pool de stockage',
    confirm: 'Restaurer à cet endroit',
  },
  awaiting: {
    title: (name) => `${name} attend encore ses fichiers`,
    text: 'Aucune sauvegarde n’en est faite d’ici là, pour qu’une sauvegarde vide ne masque pas la bonne.',
    restore: 'Choisir une sauvegarde',
    giveUp: 'Ne pas restaurer',
    question: (name) => `Garder ${name} sans restaurer ses fichiers ?`,
    effect:
      'Les applis qui utilisent ces fichiers démarreront sans eux. Les sauvegardes reprennent. Celles qui ont ses anciens fichiers pourront alors expirer.',
  },
};
