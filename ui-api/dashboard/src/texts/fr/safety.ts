import type { Translation } from '../translation';

const count = (value: number) => value.toLocaleString('fr-FR');

export const safety: Translation['safety'] = {
  unknown: 'L’état des sauvegardes est indisponible pour l’instant.',
  itemUnknown: 'État de la sauvegarde inconnu',
  sentences: {
    Safe: 'Tout est sauvegardé.',
    OutsideVolumes: 'Des données d’applis sont hors de leurs volumes et ne sont pas sauvegardées.',
    UnknownHardware: 'Hearth ne peut pas savoir si la sauvegarde est sur un autre disque.',
    Overdue: 'Une sauvegarde est en retard.',
    Changed: 'Un nombre inhabituel de fichiers ont changé ou disparu.',
    Pending: 'Certains éléments attendent leur première sauvegarde.',
    Undecided: 'Un dossier du NAS n’est pas sauvegardé.',
    SameHardware: 'Des données et leur sauvegarde sont sur le même disque.',
    TestFailed: 'Un test de restauration a échoué.',
    Unusable: 'Une destination de sauvegarde ne fonctionne pas.',
    Disconnected: 'Un disque de sauvegarde n’est pas branché.',
    Missing: 'Il manque une sauvegarde.',
    Damaged: 'Une sauvegarde est endommagée.',
    NoBackup: 'Tout n’est pas sauvegardé.',
  },
  ratings: {
    Safe: 'Sauvegarde faite',
    OutsideVolumes: 'Certaines données non sauvegardées',
    UnknownHardware: 'Sauvegarde peut-être sur le même disque',
    Overdue: 'Sauvegarde en retard',
    Changed: 'De nombreux fichiers ont changé ou disparu',
    Pending: 'En attente de la première sauvegarde',
    Undecided: 'Non sauvegardé, décision requise',
    SameHardware: 'Sauvegarde sur le même disque',
    TestFailed: 'Échec du test de restauration',
    Unusable: 'Destination de sauvegarde en panne',
    Disconnected: 'Disque de sauvegarde non branché',
    Missing: 'Sauvegarde manquante',
    Damaged: 'Sauvegarde endommagée',
    NoBackup: 'Pas de sauvegarde',
    Excluded: 'Hors des sauvegardes',
  },
  backedUp: (ago) => `Sauvegarde faite ${ago}`,
  pair: (label, value) => `${label} : ${value}`,
  listTitle: 'Contenu des sauvegardes',
  dataOn: (drives) => `Données sur : ${drives}`,
  onNas: {
    question: 'Sauvegarder ce dossier du NAS ?',
    undecided:
      'Des applis ou des utilisateurs peuvent enregistrer des fichiers dans ce dossier du NAS, et Hearth ne le sauvegarde pas. L’inclure sauvegarde aussi ses fichiers existants. Vérifiez donc que la destination a assez d’espace. Excluez-le si le NAS a ses propres sauvegardes.',
    later: 'Décider plus tard',
    notRequested: 'Ces fichiers étaient déjà sur le NAS. Hearth ne les sauvegarde que si vous le demandez.',
    requested: 'Ces fichiers étaient déjà sur le NAS, et vous avez demandé leur sauvegarde.',
    include: 'Inclure dans les sauvegardes',
    leaveOut: 'Exclure',
  },
  noDrive: 'Disque introuvable',
  drive: 'Disque',
  unplugged: 'Débranché. Branchez-le avant la prochaine sauvegarde.',
  size: 'Taille',
  hardware: {
    Unknown: (name) => `Disque inconnu (${name})`,
    Virtual: (name) => `Disque virtuel (${name})`,
  },
  see: 'Voyez ce qui est sauvegardé, et où.',
  checks: {
    'backup-drive': {
      title: 'Des données et leur seule sauvegarde sont sur le même disque',
      advice:
        'S’il tombe en panne, tout est perdu. Déplacez les données, ou ajoutez une destination de sauvegarde sur un autre disque.',
    },
    'backup-undecided': {
      title: 'Un dossier du NAS n’est pas sauvegardé',
      advice:
        'Des applis ou des utilisateurs peuvent y enregistrer des fichiers. Sur la page Sauvegardes, incluez le dossier ou excluez-le.',
    },
    'backup-hardware': {
      title: 'Hearth ne peut pas savoir si la sauvegarde est sur un autre disque',
      advice: 'Vérifiez-le vous-même, ou ajoutez un disque USB ou un autre ordinateur comme destination de sauvegarde.',
    },
    'outside-volumes': {
      title: 'Une appli stocke des données hors de ses volumes',
      advice:
        'Les sauvegardes ne contiennent pas ces fichiers. Ouvrez la page de l’appli pour voir où ils sont et ajouter un répertoire de données.',
    },
    'backup-disconnected': {
      advice: 'Branchez le disque des sauvegardes. S’il est perdu, ajoutez une autre destination de sauvegarde.',
    },
    'backup-missing': {
      title: 'Il manque une sauvegarde',
      advice: 'Branchez le disque des sauvegardes. S’il est perdu, ajoutez une autre destination de sauvegarde.',
    },
    'backup-overdue': {
      title: 'Une sauvegarde est en retard',
      advice: 'Branchez le disque des sauvegardes s’il est absent, et faites une sauvegarde maintenant.',
    },
  },
  disks: {
    choose: 'Choisissez un disque',
    withBackups: (disk) => `${disk} (contient des sauvegardes)`,
    holds: (places) => `Ce disque contient vos sauvegardes : ${places}`,
    partHint: 'Ce disque contient des sauvegardes. Elles ne protègent pas les fichiers stockés sur le même disque.',
    warning: 'La seule sauvegarde de ces données serait sur le même disque',
    warningHint:
      'S’il tombe en panne, vous perdez à la fois les données et leur sauvegarde. Choisissez un autre disque, ou ajoutez d’abord une destination de sauvegarde ailleurs.',
    unknown: 'Hearth ne sait pas pour l’instant quels disques contiennent des sauvegardes.',
    moveAnyway: 'Déplacer quand même',
  },
  findings: {
    unusable: (place) => `Les sauvegardes sur ${place} ne s’ouvrent pas`,
    unusableHint: 'Ces sauvegardes ne protègent pas vos données tant qu’elles ne s’ouvrent pas.',
    damagedFiles: 'Ces fichiers ne peuvent pas être restaurés depuis certaines sauvegardes :',
    allDamaged:
      'Hearth ne peut pas savoir quels fichiers sont touchés : toutes ces sauvegardes sont considérées comme endommagées.',
    repair: 'Réparer',
    repairHint:
      'La réparation retire les parties endommagées, et sauvegarde à nouveau les fichiers que vous avez encore.',
    cannotRepair: 'Cette destination est en ajout seul, Hearth ne peut donc pas la réparer. Ajoutez-en une autre.',
    vanishedHint: 'Hearth ne les a pas supprimées. Cherchez qui ou quoi l’a fait avant d’accepter.',
    futureDated: (date) =>
      `Elle est datée du ${date}. L’horloge retarde, ou avançait à ce moment-là. Vérifiez-la, et acceptez si elle est à l’heure.`,
    accept: 'Accepter',
    changed: (files, before) => `${count(files)} fichiers sur ${count(before)} ont changé ou disparu.`,
    keptHint:
      'Vérifiez que vos fichiers s’ouvrent encore. Hearth conserve la sauvegarde précédente jusqu’à votre réponse.',
    look: 'Voir la sauvegarde conservée',
    restore: 'Restaurer la sauvegarde conservée',
    intended: 'Marquer comme voulu',
    expected: 'Ne plus avertir pour cet élément',
  },
  settings: {
    limit: 'Limite d’envoi en Mbit/s',
    limitHint: 'Laissez vide pour ne pas limiter. Avec une limite, Internet reste utilisable pendant une sauvegarde.',
    expected: 'Alertes de modification massive',
    expectedHint:
      'Hearth avertit quand de nombreux fichiers changent ou disparaissent d’un coup, sauf dans ce que vous cochez ici.',
  },
};
