import type { Translation } from '../translation';
import { counted } from './numbers';

export const issues: Translation['issues'] = {
  titled: (name, state) => `${name} ${state}`,
  others: (count) => counted(count, 'autre'),
  affects: (names) => `Concerne ${names}.`,
  help: {
    title: 'Obtenir de l’aide',
    effect: 'Vous bloquez ? Créez un résumé pour un forum, ou un rapport d’assistance pour une personne de confiance.',
  },
  began: 'Début :',
  exact: 'Message complet',
  detail: 'Détails techniques',
  crashed: (times) => `L’appli a planté ${times} fois.`,
  missingSecrets: (names) => `Il lui faut ${names} pour démarrer.`,
  unknownImage: (image) => `L’image ${image} n’existe pas.`,
  tooLittleMemory: (size) => `La limite de ${size} n’a pas suffi.`,
  pausedUntil: (time) => `La pause se termine le ${time}.`,
  nextTry: (time) => `Prochain essai automatique à ${time}.`,
  secretLabel: (name) => `Mot de passe « ${name} »`,
  makeSecret: 'Générer un mot de passe',
  solved: (title) => `Résolu : ${title}`,
  finished: (title) => `Terminé : ${title}`,
  snooze: { week: 'Reporter d’une semaine', forever: 'Ignorer sauf si cela s’aggrave', wake: 'Afficher à nouveau' },
  snoozedUntil: (time) => `Reporté au ${time}.`,
  ignored: 'Ignoré sauf si cela s’aggrave.',
  snoozeFailed: 'Échec de l’enregistrement',
  blocks: (requests) => `Tant que ce n’est pas résolu, Hearth y refuse ${requests}.`,
  blocked: {
    Apps: 'l’installation et la mise à jour d’applis',
    Writes: 'les nouveaux dossiers',
    Users: 'l’ajout d’utilisateurs',
  },
  checks: {
    'app-schedule':
      'Ouvrez l’onglet Tâches de l’appli et lisez le journal de la dernière exécution. Corrigez la cause, puis choisissez Exécuter maintenant.',
    'app-update':
      'Ouvrez l’onglet Mises à jour de l’appli. Si une mise à jour manque sans cesse sa plage de mise à jour, déplacez la plage à une heure où le serveur est allumé.',
    pruning:
      'Corrigez la cause, puis lancez une sauvegarde. Si la destination refuse les suppressions, déclarez-la en ajout seul.',
    'restore-test': 'Laissez le serveur allumé et la destination connectée jusqu’à la fin d’un test de restauration.',
    scrub: 'Laissez le serveur allumé jusqu’à la fin de la vérification.',
    'system-update':
      'Installez les mises à jour maintenant, ou déplacez la plage de mise à jour à une heure où le serveur est allumé et où aucune sauvegarde n’est en cours.',
    'update-check': 'Recherchez les mises à jour dans Réglages > Mises à jour.',
    'new-version': 'Lisez les nouveautés dans les réglages, sous Mises à jour, et installez-la.',
    'own-update': 'Réessayez dans les réglages, sous Mises à jour, ou attendez la version suivante.',
    'docker-update': 'Installez-la dans les réglages, sous Mises à jour, quand personne n’utilise les applications.',
    'snap-docker': 'Sauvegardez les conteneurs et les volumes du snap Docker, puis supprimez le snap.',
    'security-updates': 'Installez-les dans les réglages, sous Mises à jour, ou laissez Hearth le faire la nuit.',
    'update-source': 'Vérifiez la connexion à Internet, puis recherchez des mises à jour dans les réglages.',
    restart: 'Redémarrez-le dans les réglages quand personne n’en a besoin.',
    'data-disk': 'Supprimez-y les fichiers dont personne n’a besoin, ou déplacez-les vers un disque plus grand.',
    'disk-forecast': 'Regardez dans Utilisation quelle appli écrit autant, ou prenez un disque plus grand.',
    'smb-block':
      'Si vous connaissez l’appareil, mettez à jour son mot de passe enregistré et débloquez-le dans les dossiers partagés. Sinon, retirez-le de votre réseau.',
    'recycle-bin':
      'Libérez de l’espace sur ce disque. Si vous avez encore besoin d’un des fichiers, restaurez-le depuis une sauvegarde.',
    drive: 'Vérifiez que tout est sauvegardé, puis remplacez le disque.',
    pool: 'Vérifiez que tout est sauvegardé, puis branchez ou remplacez le disque manquant.',
    memory: 'Regardez dans Utilisation quelles applis en demandent le plus, et arrêtez-en une.',
  },
  approval: {
    button: 'Approuver',
    why: 'Cela concerne tout le serveur : vous devez confirmer votre identité.',
    password: 'Mot de passe d’approbation',
    hint: 'Votre propre mot de passe, si vous avez installé ce serveur. Sinon, demandez à la personne qui l’a fait.',
    failed: 'Échec de l’approbation',
  },
  fixes: {
    Approve: {
      title: () => 'Approuver',
      effect: () => 'Examinez la demande et validez-la avec le mot de passe d’approbation.',
    },
    Mount: { title: () => 'Monter', effect: () => 'Ses applis et ses dossiers redeviennent disponibles.' },
    AllowLan: { title: () => 'Autoriser', effect: () => 'Accès autorisé' },
    BlockLan: { title: () => 'Bloquer', effect: () => 'Accès bloqué' },
    AnswerAtHome: {
      title: () => 'Limiter au réseau local',
      effect: () => 'Bloque les connexions depuis Internet, y compris les vôtres.',
    },
    DeclareProxy: {
      title: (address) => `Faire confiance à ${address}`,
      effect: () =>
        'Uniquement si vous gérez ce proxy. Hearth croira les adresses IP des clients qu’il indique, et l’appareil lui-même ne sera plus considéré comme local.',
    },
    AnswerEverybody: {
      title: () => 'Laisser ouvert à Internet',
      effect: () => 'Rien ne change, et Hearth ne pose plus la question.',
    },
    Retry: { title: () => 'Réessayer', effect: () => 'Hearth réessaie tout de suite l’étape qui a échoué.' },
    RetryUpdate: {
      title: () => 'Réessayer',
      effect: () => 'Hearth copie d’abord les données, et revient en arrière en cas d’échec.',
    },
    MigrateDatabase: {
      title: () => 'Migrer la base de données',
      effect: () =>
        'Hearth copie les données, les convertit pour la nouvelle version, et revient en arrière en cas d’échec.',
    },
    InstallAvailable: {
      title: () => 'Installer la version disponible',
      effect: () => 'Hearth copie d’abord les données, et annule la mise à jour si elle échoue.',
    },
    UseFoundData: {
      title: () => 'Utiliser les données du disque',
      effect: () =>
        'Les données restaurées sont conservées jusqu’à ce que vous les supprimiez. Si l’appli a été mise à jour après sa dernière sauvegarde, remettez-la d’abord à jour.',
    },
    KeepRestoredData: {
      title: () => 'Garder les données restaurées',
      effect: () => 'Les données du disque seront supprimées dans 7 jours.',
    },
    Dismiss: { title: () => 'Ignorer', effect: () => 'Les fichiers restent où ils sont, sans sauvegarde.' },
    ReviewSnapshots: {
      title: () => 'Voir les instantanés',
      effect: () => 'Revenez aux données remplacées, ou supprimez-les.',
    },
    KeepFiles: {
      title: () => 'Conserver',
      effect: () => 'Les fichiers sont conservés, et ce rappel ne reviendra pas.',
    },
    KeepSnapshot: {
      title: () => 'Conserver',
      effect: () => 'L’instantané est conservé, et ce rappel ne reviendra pas.',
    },
    DismissUnlistedFiles: {
      title: () => 'Ignorer',
      effect: () => 'Les fichiers restent où ils sont.',
    },
    UseKeptData: {
      title: () => 'Utiliser ces données',
      effect: (date) => `L’appli reprend les données de l’appli installée le ${date}.`,
    },
    StartFresh: {
      title: () => 'Repartir de zéro',
      effect: () => 'L’appli démarre vide. Les anciennes données restent sur le disque, mais ne sont pas sauvegardées.',
    },
    AcceptDataChange: {
      title: () => 'Appliquer quand même',
      effect: () => 'L’appli peut démarrer sans une partie de ses données. Celles-ci restent sur le disque.',
    },
    ReviewRollback: {
      title: () => 'Examiner le retour en arrière',
      effect: () => 'Affiche le retour en arrière qui restaure la version configurée avec ses données.',
    },
    UpdateNow: {
      title: () => 'Mettre à jour',
      effect: () =>
        'Installe les mises à jour en attente, avec les mêmes redémarrages que pendant la plage de mise à jour.',
    },
    InstallOvernight: { title: () => 'Installer la nuit', effect: () => 'Hearth ne redémarre pas de lui-même.' },
    InstallManually: {
      title: () => 'Installer manuellement',
      effect: () => 'Vous êtes averti si une mise à jour attend une semaine.',
    },
    MoveWindow: { title: () => 'Modifier la plage', effect: () => 'Choisissez une heure où le serveur est allumé.' },
    SkipVersion: {
      title: () => 'Ignorer cette version',
      effect: () => 'L’appli reste telle quelle jusqu’à la sortie d’une version plus récente.',
    },
    SetSecret: {
      title: () => 'Définir le mot de passe',
      effect: (name) => `Saisissez ${name}, ou laissez Hearth créer un mot de passe sûr.`,
    },
    CreateSubfolder: {
      title: (name) => `Créer le dossier vide ${name}`,
      effect: () =>
        'L’application redémarre sans les fichiers qui s’y trouvaient. Si le dossier a été supprimé par erreur, restaurez-le plutôt depuis la corbeille ou une sauvegarde.',
    },
    UsePort: {
      title: (port) => `Utiliser le port ${port}`,
      effect: (port) => `L’application écoute sur le port ${port}. Utiliser ce port ?`,
    },
    MoreMemory: {
      title: (size) => `Augmenter à ${size}`,
      effect: () => 'L’appli redémarre une fois et conserve ses données.',
    },
    PutBack: { title: () => 'Rétablir', effect: () => 'Hearth annule ce qui a été modifié en dehors de lui.' },
    Keep: {
      title: () => 'Garder la modification',
      effect: () => 'La modification est intégrée à l’état souhaité.',
    },
    Resume: {
      title: () => 'Reprendre la réparation automatique',
      effect: () => 'Hearth applique les modifications en attente.',
    },
    ReadLogs: { title: () => 'Voir les journaux', effect: () => 'Cherchez les erreurs dans la sortie de l’appli.' },
    Configure: {
      title: () => 'Modifier la configuration',
      effect: () => 'Sa configuration montre l’effet d’une modification avant l’enregistrement.',
    },
  },
  missingDevice: (path) =>
    `Elle attend ${path.startsWith('/dev/dri') ? 'un GPU' : `l’appareil ${path}`}. Branchez ce matériel, ou retirez-le de la configuration de l’appli.`,
};
