import type { Translation } from '../translation';

const count = (value: number) => value.toLocaleString('fr-FR');

export const safety: Translation['safety'] = {
  unknown: 'Hearth ne sait pas pour l’instant si vos données sont sauvegardées.',
  itemUnknown: 'Sauvegarde inconnue pour l’instant',
  sentences: {
    Safe: 'Tout est sauvegardé.',
    UnknownHardware: 'Hearth ne peut pas savoir si la sauvegarde est sur un autre disque physique.',
    Overdue: 'Une sauvegarde est en retard.',
    Changed: 'Un nombre inhabituel de fichiers ont changé ou disparu.',
    Pending: 'Tout n’a pas encore sa première sauvegarde.',
    SameHardware: 'Des données et leur sauvegarde sont sur le même disque physique.',
    TestFailed: 'Une sauvegarde n’a pas pu être restaurée lors d’un test.',
    Unusable: 'Un emplacement de sauvegarde ne fonctionne pas.',
    Missing: 'Il manque une sauvegarde.',
    Damaged: 'Une sauvegarde est endommagée.',
    NoBackup: 'Tout n’est pas sauvegardé.',
  },
  ratings: {
    Safe: 'Sauvegarde faite',
    UnknownHardware: 'Sauvegarde peut-être sur le même disque',
    Overdue: 'Sauvegarde en retard',
    Changed: 'La plupart des fichiers ont changé ou disparu',
    Pending: 'En attente de la première sauvegarde',
    SameHardware: 'Sauvegarde sur le même disque',
    TestFailed: 'Échec du test de restauration',
    Unusable: 'Emplacement de sauvegarde en panne',
    Missing: 'Sauvegarde manquante',
    Damaged: 'Sauvegarde endommagée',
    NoBackup: 'Pas de sauvegarde',
    Excluded: 'Hors des sauvegardes',
  },
  backedUp: (ago) => `Sauvegarde faite ${ago}`,
  pair: (label, value) => `${label} : ${value}`,
  listTitle: 'Ce qui pourrait être restauré',
  dataOn: (drives) => `Données sur : ${drives}`,
  onNas: {
    notRequested: 'Ces fichiers étaient déjà sur le NAS. Hearth ne les sauvegarde que si vous le demandez.',
    requested: 'Ces fichiers étaient déjà sur le NAS, et vous avez demandé leur sauvegarde.',
    include: 'Le sauvegarder aussi',
    leaveOut: 'L’exclure',
  },
  noDrive: 'Son disque physique est introuvable',
  drive: 'Disque physique',
  unplugged: 'Débranché. Branchez-le avant la prochaine sauvegarde.',
  size: 'Taille',
  hardware: {
    Unknown: (name) => `Disque inconnu (${name})`,
    Virtual: (name) => `Disque virtuel (${name})`,
  },
  see: 'Voyez ce qui est sauvegardé, et où.',
  checks: {
    'backup-drive': {
      title: 'Des données et leur seule sauvegarde sont sur le même disque physique',
      advice:
        'S’il tombe en panne, tout est perdu. Déplacez les données, ou ajoutez un emplacement de sauvegarde sur un autre disque.',
    },
    'backup-hardware': {
      title: 'Hearth ne peut pas savoir si la sauvegarde est sur un autre disque physique',
      advice: 'Vérifiez-le vous-même, ou ajoutez un disque USB ou un autre ordinateur comme emplacement de sauvegarde.',
    },
    'backup-missing': {
      title: 'Il manque une sauvegarde',
      advice: 'Branchez le disque des sauvegardes. S’il est perdu, ajoutez un autre emplacement de sauvegarde.',
    },
    'backup-overdue': {
      title: 'Une sauvegarde est en retard',
      advice: 'Branchez le disque des sauvegardes s’il est absent, et faites une sauvegarde maintenant.',
    },
  },
  disks: {
    choose: 'Choisissez un disque',
    withBackups: (disk) => `${disk} (contient des sauvegardes)`,
    holds: (places) => `Son disque physique contient vos sauvegardes : ${places}`,
    partHint: 'Son disque physique contient des sauvegardes. Elles ne protègent pas les fichiers qui y arriveront.',
    warning: 'La seule sauvegarde de ces données serait sur le même disque physique',
    warningHint:
      'S’il tombe en panne, vous perdez à la fois les données et leur sauvegarde. Choisissez un autre disque, ou ajoutez d’abord un emplacement de sauvegarde ailleurs.',
    unknown: 'Hearth ne sait pas pour l’instant quels disques contiennent des sauvegardes.',
    moveAnyway: 'Déplacer quand même',
  },
  findings: {
    unusable: (place) => `Les sauvegardes sur ${place} ne s’ouvrent pas`,
    unusableHint: 'Aucune ne compte tant qu’elles ne s’ouvrent pas.',
    damagedFiles: 'Ces fichiers ne peuvent pas être restaurés depuis certaines sauvegardes :',
    allDamaged: 'Hearth ne peut pas savoir quels fichiers sont touchés, donc aucune de ces sauvegardes ne compte.',
    repair: 'Réparer',
    repairHint:
      'La réparation retire les parties endommagées, et sauvegarde à nouveau les fichiers que vous avez encore.',
    cannotRepair: 'Cet emplacement refuse les suppressions, donc Hearth ne peut pas le réparer. Ajoutez-en un autre.',
    vanishedHint: 'Hearth ne les a pas supprimées. Cherchez qui ou quoi l’a fait avant d’accepter.',
    futureDated: (date) =>
      `Elle est datée du ${date}. L’horloge retarde, ou avançait à ce moment-là. Vérifiez-la, et acceptez si elle est à l’heure.`,
    accept: 'Accepter',
    changed: (files, before) => `${count(files)} fichiers sur ${count(before)} ont changé ou disparu.`,
    keptHint:
      'Vérifiez que vos fichiers s’ouvrent encore. Hearth conserve la sauvegarde précédente jusqu’à votre réponse.',
    look: 'Voir la sauvegarde conservée',
    restore: 'Restaurer la sauvegarde conservée',
    intended: 'C’était voulu',
    expected: 'Cela arrive tout le temps ici',
  },
  settings: {
    limit: 'Limite d’envoi en Mbit/s',
    limitHint: 'Laissez vide pour ne pas limiter. Avec une limite, Internet reste utilisable pendant une sauvegarde.',
    expected: 'Où la plupart des fichiers changent sans cesse',
    expectedHint:
      'Hearth avertit quand la plupart des fichiers changent ou disparaissent d’un coup, sauf dans ce que vous cochez ici.',
  },
};
