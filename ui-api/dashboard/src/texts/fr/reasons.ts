import type { Translation } from '../translation';
import { de } from './numbers';

/** A state follows a name of unknown gender, so it has no word that must agree with the name. */
export const reasons: Translation['reasons'] = {
  Applying: { state: 'se met en place', advice: 'Aucune action requise. Hearth continue automatiquement.' },
  Pulling: { state: 'se télécharge', advice: 'Aucune action requise. Les grosses applis prennent plusieurs minutes.' },
  Starting: { state: 'démarre', advice: 'Aucune action requise. Le premier démarrage peut prendre quelques minutes.' },
  DependencyNotReady: {
    state: 'attend une dépendance',
    advice: 'Tout reprend automatiquement dès que la dépendance est prête.',
  },
  WaitingForInstallSlot: {
    state: 'attend d’autres applis',
    advice:
      'Hearth ne met en place que quelques applis à la fois. Si l’une des autres est bloquée, arrêtez-la depuis l’Accueil.',
  },
  Removing: { state: 'est en cours de suppression', advice: 'Aucune action requise. Hearth continue automatiquement.' },
  DeviceMissing: {
    state: 'attend un appareil',
    title: (name) => `Branchez l’appareil ${de(name)}`,
    advice: 'Branchez l’appareil sur le serveur. Hearth le détecte et démarre l’appli.',
  },
  DiskMissing: {
    state: 'attend un disque',
    title: (name) => `Branchez le disque ${name}`,
    advice: 'Branchez-le, et vérifiez son câble et son alimentation. Hearth le détecte et continue.',
  },
  DiskEjected: {
    state: 'attend un disque éjecté',
    title: (name) => `Le disque ${name} est éjecté`,
    advice: 'Branchez le disque au besoin, puis montez-le.',
  },
  DiskRemoved: {
    state: 'attend un disque retiré',
    title: (name) => `Ajoutez le disque ${name}`,
    advice: 'Ajoutez le disque sous le même nom. S’il est perdu, restaurez les données depuis une sauvegarde.',
  },
  NasUnreachable: {
    state: 'attend un NAS',
    title: (name) => `Le NAS de ${name} ne répond pas`,
    advice: 'Allumez le NAS, et vérifiez son câble. Hearth le détecte et continue.',
  },
  NasSignInRefused: {
    state: 'ne peut pas se connecter au NAS',
    title: (name) => `Le NAS refuse les identifiants de ${name}`,
    advice:
      'Ressaisissez le nom d’utilisateur et le mot de passe dans Stockage. Hearth ne réessaie qu’une fois par heure, pour que le NAS ne bloque pas le compte.',
  },
  NasShareMissing: {
    state: 'n’est pas partagé par son NAS',
    title: (name) => `Le NAS ne partage pas ${name}`,
    advice:
      'Partagez le dossier sur le NAS, aussi avec cette machine. Si son nom est faux, retirez le disque et ajoutez-le à nouveau.',
  },
  NasProtocolTooOld: {
    state: 'est sur un NAS au protocole ancien',
    title: (name) => `Le NAS de ${name} utilise un protocole ancien`,
    advice: 'Activez SMB 2.1, NFS 3 ou une version plus récente dans les réglages du NAS. Hearth continue ensuite.',
  },
  NasClientMissing: {
    state: 'ne peut pas être monté par cette machine',
    title: (name) => `Cette machine ne peut pas encore monter ${name}`,
    advice: 'La page Stockage indique ce qui manque à cette machine.',
  },
  DiskUnusable: {
    state: 'attend un disque impossible à monter',
    title: (name) => `Le disque ${name} ne peut pas être monté`,
    advice: 'Le monter maintenant pourrait abîmer ses fichiers. La page Stockage indique quoi faire.',
  },
  DiskLocked: {
    state: 'attend un disque verrouillé',
    title: (name) => `Déverrouillez le disque ${name}`,
    advice: 'Saisissez sa phrase secrète ou sa clé de récupération dans Stockage.',
  },
  DiskKeyUnconfirmed: {
    state: 'a une clé à mettre à l’abri',
    title: (name) => `Mettez à l’abri la clé de récupération du disque ${name}`,
    advice: 'Imprimez-la et confirmez-la dans Stockage, avant que le serveur redémarre.',
  },
  MirrorDegraded: {
    state: 'a perdu un disque',
    title: (name) => `Il manque un disque au miroir RAID 1 ${name}`,
    advice: 'Les fichiers n’ont plus de redondance. Rebranchez le disque ou remplacez-le dans Stockage.',
  },
  FileSystemDamaged: {
    state: 'a un système de fichiers endommagé',
    title: (name) => `Le système de fichiers du disque ${name} est endommagé`,
    advice: 'Sauvegardez ce qui est encore lisible. Choisissez ensuite Vérifier et réparer dans Stockage.',
  },
  DiskCheckFailed: {
    state: 'n’a pas pu réparer le disque',
    title: () => 'La vérification n’a pas pu réparer le disque',
    advice: 'Consultez le résultat dans Stockage, puis relancez la vérification.',
  },
  MirrorFailing: {
    state: 'a un disque en erreur',
    title: (name) => `Un disque du miroir RAID 1 ${name} a des erreurs`,
    advice:
      'Certains fichiers n’ont peut-être qu’une copie. Faites une sauvegarde et vérifiez les câbles. Hearth répare le miroir une fois par jour ; si cela dure, remplacez le disque.',
  },
  MirrorDamaged: {
    state: 'a des fichiers abîmés',
    title: (name) => `Le miroir RAID 1 ${name} a des fichiers endommagés`,
    advice:
      'Certains fichiers sont abîmés sur les deux disques. Restaurez-les depuis une sauvegarde, et vérifiez ces disques.',
  },
  DnsRecordWrong: {
    state: 'ne pointe pas vers ce serveur',
    title: () => 'Les enregistrements DNS de votre domaine ne pointent pas vers ce serveur',
    advice: 'Voir les détails et la marche à suivre dans Réseau. Les noms d’hôte en .local fonctionnent toujours.',
  },
  CertificateFailed: {
    state: 'a besoin d’un nouveau certificat',
    title: () => 'Votre domaine a besoin d’un nouveau certificat',
    advice: 'Une fois le certificat expiré, les navigateurs refusent ses adresses. La page Réseau indique quoi faire.',
  },
  RemoteAccessBlocked: {
    state: 'est inaccessible de l’extérieur',
    title: () => 'L’accès à distance ne fonctionne pas',
    advice: 'La page Accès à distance indique quoi faire. L’accès local n’est pas affecté.',
  },
  RelayAway: {
    state: 'ne peut pas joindre le relais',
    title: () => 'Votre relais ne répond pas',
    advice:
      'Vérifiez que le VPS et votre connexion Internet fonctionnent. Le relais se reconnecte automatiquement. L’accès local n’est pas affecté.',
  },
  TailscaleNeedsSignIn: {
    state: 'attend que vous vous connectiez',
    title: () => 'Connectez-vous à Tailscale',
    advice: 'La page Accès à distance indique quoi faire et donne le lien pour se connecter.',
  },
  DeviceNotPaired: {
    state: 'est à ajouter de nouveau',
    title: (name) => `L’appareil ${name} doit être ajouté à nouveau`,
    advice: 'Retirez-le sur la page Accès à distance, puis ajoutez-le à nouveau.',
  },
  DomainUnreachable: {
    state: 'ne fonctionne pas sur le réseau local',
    title: () => 'Votre domaine ne fonctionne pas sur le réseau local',
    advice: 'Voir les détails et la marche à suivre dans Réseau. Les noms d’hôte en .local fonctionnent toujours.',
  },
  ExposureBlocked: {
    state: 'est inaccessible depuis Internet',
    title: (name) => `${name} est inaccessible depuis Internet`,
    advice: 'L’accès local n’est pas affecté. La page Réseau indique ce qui bloque.',
  },
  ImportFailed: {
    state: 'n’a pas pu terminer son importation',
    title: (name) => `L’importation ${de(name)} a échoué`,
    advice: 'L’original garde ses données. Lisez le journal de l’appli, puis réessayez dans l’App Store.',
  },
  EraseFailed: {
    state: 'n’a pas pu terminer son effacement',
    title: (name) => `L’effacement du disque pour ${name} a échoué`,
    advice: 'Hearth ne réessaie pas automatiquement. Examinez le disque dans Stockage, puis recommencez.',
  },
  FolderMissing: {
    state: 'attend un dossier partagé',
    title: (name) => `Branchez le disque qui contient les fichiers ${de(name)}`,
    advice: 'Branchez le disque qui contient le dossier. Hearth le détecte et continue.',
  },
  StepFailed: {
    state: 'a eu un problème',
    title: (name) => `Une opération sur ${name} a échoué`,
    advice: 'Hearth réessaie automatiquement. Si l’échec se répète, le message complet indique ce qui bloque.',
  },
  StepHadNoEffect: {
    state: 'a eu un problème',
    title: (name) => `Une opération sur ${name} est restée sans effet`,
    advice: 'Hearth réessaie automatiquement. Si cela ne suffit pas, redémarrez le serveur.',
  },
  Stalled: { state: 'n’avance plus', advice: 'Vérifiez les disques et la connexion Internet du serveur.' },
  BackendUnavailable: {
    state: 'est impossible à vérifier pour le moment',
    title: (name) => `Hearth ne peut pas vérifier ${name} pour le moment`,
    advice: 'Hearth ne modifie rien tant qu’il ne peut pas vérifier. Si cela dure, redémarrez le serveur.',
  },
  ImagePullFailed: {
    state: 'n’a pas pu se télécharger',
    advice:
      'Vérifiez la connexion Internet du serveur et le nom de l’image dans la configuration. Pour une image privée, ajoutez les identifiants du registre dans l’onglet Configuration de l’application.',
  },
  ImageUnknown: { state: 'n’a pas pu se télécharger', advice: 'Choisissez une autre version dans sa configuration.' },
  ImageGone: {
    state: 'a besoin d’une image disparue',
    title: (name) => `L’image ${de(name)} n’est plus disponible`,
    advice: 'Installez une version disponible, ou changez l’image dans sa configuration. Ses données sont intactes.',
  },
  ImageUnsupported: {
    state: 'a une image inutilisable par Docker',
    title: (name) => `Docker ne peut pas utiliser l’image ${de(name)}`,
    advice:
      'Hearth réessaie après une mise à jour de Docker. Vous pouvez aussi réessayer maintenant, ou choisir une autre image dans sa configuration.',
  },
  ImageNotPresent: {
    state: 'n’a pas son image sur ce serveur',
    title: (name) => `Chargez l’image ${de(name)}`,
    advice:
      'Ses réglages interdisent tout téléchargement. Chargez son image sur le serveur, ou autorisez le téléchargement.',
  },
  HealthCheckFailing: {
    state: 'ne répond pas',
    advice: 'L’appli tourne, mais son contrôle de santé échoue. Cherchez la cause dans les journaux.',
  },
  HealthDeadlineExceeded: {
    state: 'met trop de temps à démarrer',
    advice: 'Consultez ses journaux. Si l’appli est simplement lente, donnez-lui plus de temps dans sa configuration.',
  },
  WrongPort: {
    state: 'écoute sur un autre port',
    advice: 'L’application ne répond pas sur le port configuré. Passez au port sur lequel elle écoute.',
  },
  LoopbackOnly: {
    state: 'n’accepte que les connexions depuis son conteneur',
    advice:
      'L’application n’écoute que sur 127.0.0.1. Configurez-la pour écouter sur 0.0.0.0, en général avec une variable comme HOST ou une option comme --host.',
  },
  AppUnavailable: {
    state: 'est indisponible',
    advice:
      'Cherchez la cause dans ses journaux. Si l’application écoute sur un autre port, changez le port dans sa configuration.',
  },
  JobFailed: {
    state: 'n’a pas pu s’initialiser',
    advice: 'Ses journaux indiquent ce qui n’a pas fonctionné. Corrigez-le, puis réessayez.',
  },
  Restarting: {
    state: 'redémarre après un arrêt',
    advice: 'Si cela se reproduit, ses journaux en donnent souvent la raison.',
  },
  CrashLoopBackOff: {
    state: 'plante en boucle',
    advice:
      'Cherchez la cause dans les journaux récents. Si cela a commencé après une modification, annulez-la dans Modifications.',
  },
  OutOfMemory: {
    state: 'a manqué de mémoire',
    title: (name) => `Donnez plus de mémoire à ${name}`,
    advice: 'L’appli a atteint sa limite de mémoire. Augmentez cette limite.',
  },
  Drifted: {
    state: 'a subi une modification hors de Hearth',
    advice: 'Comparez l’état souhaité et l’état réel. La modification reste en place jusqu’à votre décision.',
  },
  ConflictingWriters: {
    state: 'subit les modifications d’un autre programme',
    title: (name) => `Un autre programme modifie sans cesse ${name}`,
    advice: 'Désactivez les autres outils qui gèrent des applis sur ce serveur, comme ceux de mise à jour automatique.',
  },
  Paused: {
    state: 'a sa réparation automatique en pause',
    title: (name) => `Reprenez la réparation automatique ${de(name)}`,
    advice: 'Reprenez la réparation automatique ou attendez la fin de la pause.',
  },
  AgentUnavailable: {
    state: 'attend la réponse de la machine',
    title: () => 'Hearth ne peut rien modifier sur la machine',
    advice:
      'Les applis restent en marche. En général, cela se règle tout seul en moins d’une minute. Sinon, redémarrez le serveur.',
  },
  AgentRefused: {
    state: 'a reçu un refus de la machine',
    advice:
      'La machine garde ce qu’elle a. Si vous avez restauré Hearth depuis une sauvegarde, exécutez « sudo hearth agent adopt » sur le serveur.',
  },
  ApprovalRequired: {
    state: 'attend une approbation',
    advice: 'Il s’agit d’un accès étendu au serveur. Un admin doit d’abord l’approuver.',
  },
  NotManaged: {
    state: 'a un conflit de nom',
    title: (name) => `Le nom ${de(name)} est déjà utilisé sur le serveur`,
    advice:
      'Hearth ne touche jamais à ce qu’il n’a pas créé. Retirez l’autre élément du serveur, ou configurez celui-ci sous un autre nom.',
  },
  DataMissing: {
    state: 'ne trouve pas ses données',
    title: (name) => `Branchez le disque qui contient les données ${de(name)}`,
    advice:
      'Branchez le disque, ou restaurez les données depuis une sauvegarde. Hearth ne démarre pas l’appli sans ses données.',
  },
  KeptDataFound: {
    state: 'attend votre décision',
    title: (name) => `Choisissez si ${name} reprend ses anciennes données`,
    advice:
      'Une appli supprimée du même nom a laissé ses données. Hearth ne démarre pas la nouvelle appli tant que vous n’avez pas choisi de les reprendre ou de repartir de zéro.',
  },
  DataNotWritable: {
    state: 'ne peut pas enregistrer ses données',
    advice:
      'Ses données appartiennent à un autre compte. Exécutez sur le serveur la commande indiquée dans le message complet.',
  },
  UnsafePath: {
    state: 'a un lien symbolique ou un fichier à la place d’un dossier',
    title: (name) => `Un dossier ${de(name)} n’est pas un vrai répertoire`,
    advice: 'Sur le serveur, remplacez le lien indiqué dans le message complet par un vrai dossier.',
  },
  SandboxWeakened: {
    state: 'aurait plus d’accès que prévu',
    title: (name) => `${name} aurait plus d’accès que prévu`,
    advice: 'Sur le serveur, retirez le réglage de Docker indiqué dans le message complet, puis réessayez.',
  },
  Interrupted: {
    state: 'a subi une interruption',
    title: (name) => `Une opération sur ${name} a été interrompue`,
    advice: 'Répéter l’opération peut être risqué. Vérifiez ce qu’elle a déjà fait, puis réessayez.',
  },
  NameConflict: {
    state: 'a besoin d’un autre nom',
    title: (name) => `Choisissez un autre nom pour ${name}`,
    advice: 'Ce nom est déjà utilisé. Renommez l’un des deux éléments.',
  },
  PortUnavailable: {
    state: 'ne peut pas utiliser un de ses ports',
    title: (name) => `Un port ${de(name)} est indisponible`,
    advice: 'Choisissez un autre port, arrêtez le programme qui l’utilise, ou autorisez-le dans le pare-feu.',
  },
  SecretNotFound: {
    state: 'a besoin d’un mot de passe',
    title: (name) => `Définissez un mot de passe pour ${name}`,
    advice: 'Le démarrage est impossible tant que son mot de passe n’est pas défini.',
  },
  BackupTargetUnavailable: {
    state: 'est inutilisable pour les sauvegardes',
    title: (name) => `Hearth ne peut pas sauvegarder sur ${name}`,
    advice:
      'Branchez le disque, ou vérifiez le serveur, son mot de passe et son espace libre. Hearth réessaie automatiquement.',
  },
  BackupKeyRequired: {
    state: 'a besoin de sa clé de récupération',
    title: (name) => `Saisissez la clé de récupération des sauvegardes sur ${name}`,
    advice:
      'Cette destination contient déjà des sauvegardes. Saisissez leur clé de récupération ou choisissez une destination vide.',
  },
  BackupKeyUnconfirmed: {
    state: 'a une clé à mettre à l’abri',
    title: (name) => `Conservez la clé de récupération des sauvegardes sur ${name}`,
    advice:
      'Si ce serveur est perdu, personne ne peut ouvrir les sauvegardes sans elle. Imprimez-la, ou confirmez que vous l’avez toujours.',
  },
  BackupFailed: {
    state: 'a une sauvegarde en échec',
    title: () => 'Une sauvegarde ou son test a échoué',
    advice:
      'La page Sauvegardes indique la cause et la dernière sauvegarde complète. Corrigez la cause, puis sauvegardez à nouveau.',
  },
  BackupOverdue: {
    state: 'n’a pas de sauvegarde récente',
    title: (name) => `La sauvegarde sur ${name} est en retard`,
    advice: 'Faites une sauvegarde maintenant, et vérifiez que le serveur est allumé à l’heure prévue.',
  },
  BackupDamaged: {
    state: 'a des sauvegardes endommagées',
    title: (name) => `Des sauvegardes sur ${name} sont endommagées`,
    advice:
      'Réparez-les dans Sauvegardes, et vérifiez le disque. D’ici là, certains fichiers ne peuvent pas être restaurés.',
  },
  BackupsVanished: {
    state: 'a perdu des sauvegardes',
    title: (name) => `Des sauvegardes ont disparu sur ${name}`,
    advice: 'Hearth ne les a pas supprimées. Cherchez qui ou quoi l’a fait, puis acceptez dans Sauvegardes.',
  },
  BackupDatedInFuture: {
    state: 'a une sauvegarde datée dans le futur',
    title: (name) => `Une sauvegarde sur ${name} est datée dans le futur`,
    advice: 'Vérifiez l’horloge du serveur. Si elle est à l’heure, acceptez la date dans Sauvegardes.',
  },
  FilesChanged: {
    state: 'a beaucoup de fichiers modifiés',
    title: (name) => `Dans ${name}, de nombreux fichiers ont changé ou disparu`,
    advice:
      'Vérifiez que vos fichiers s’ouvrent encore. Hearth conserve la sauvegarde précédente jusqu’à votre réponse dans Sauvegardes.',
  },
  RestoreNeedsDisk: {
    state: 'attend un disque',
    title: () => 'La restauration a besoin d’un disque',
    advice: 'Branchez le disque, ou indiquez dans Sauvegardes où mettre ses données.',
  },
  RestoreFailed: {
    state: 'n’a pas abouti',
    title: () => 'Une restauration a échoué',
    advice: 'La page Sauvegardes indique la cause. Corrigez-la et restaurez à nouveau, ou masquez cette tentative.',
  },
  InvalidSpec: {
    state: 'a une erreur dans sa configuration',
    title: (name) => `Corrigez la configuration ${de(name)}`,
    advice: 'Corrigez le réglage indiqué dans le message complet.',
  },
  DiskFull: {
    state: 'va manquer d’espace',
    title: () => 'Faites de la place sur le disque',
    advice:
      'Le disque est presque plein. Supprimez des fichiers, ou retirez, avec ses données, une appli que vous n’utilisez pas.',
  },
  ObserveOnly: {
    state: 'attend votre approbation',
    title: () => 'Hearth attend votre approbation',
    advice:
      'La base de configuration est peut-être plus ancienne que vos applis : Hearth ne modifie donc rien. Exécutez « hearth configuration status » sur le serveur pour comparer et approuver.',
  },
  DockerUnavailable: {
    state: 'est impossible à vérifier pour le moment',
    title: () => 'Docker ne répond pas',
    advice: 'Si cela dure, redémarrez le serveur, ou exécutez-y « systemctl start docker ».',
  },
  ProxyDown: {
    state: 'est inaccessible',
    title: () => 'Les applis sont inaccessibles à leur URL',
    advice: 'Le proxy inverse de Hearth ne fonctionne pas. Si cela dure, redémarrez le serveur.',
  },
  NamesUnavailable: {
    state: 'est introuvable par son nom d’hôte',
    title: () => 'Les autres appareils ne trouvent pas les applis par leur nom d’hôte',
    advice: 'Les noms d’hôte en .local nécessitent Avahi (mDNS). Installez et démarrez avahi-daemon sur le serveur.',
  },
  SambaUnavailable: {
    state: 'est inaccessible en SMB',
    title: () => 'Le partage de dossiers a besoin de Samba',
    advice:
      'Vos fichiers sont en sécurité. Installez samba et samba-vfs-modules sur le serveur et démarrez smbd. Hearth continue ensuite.',
  },
  SambaNotAnswering: {
    state: 'est inaccessible en SMB',
    title: () => 'Samba (partage SMB) ne répond pas',
    advice:
      'Vos fichiers sont en sécurité. Le serveur est peut-être très occupé, et Hearth continue d’essayer. Si cela dure, redémarrez le serveur.',
  },
  ServerPaused: {
    state: 'est en pause',
    title: () => 'La réparation automatique est en pause sur tout le serveur',
    advice: 'Les applis restent en marche, mais rien n’est mis en place ni réparé avant la fin de la pause.',
  },
  GitSuspended: {
    state: 'est suspendu',
    title: (name) => `Le dépôt Git ${name} est suspendu`,
    advice: 'Une fois vos applis restaurées, reprenez-le dans les réglages Git et adoptez ses objets.',
  },
  GitFetchFailed: {
    state: 'ne peut pas être récupéré',
    title: (name) => `Le dépôt Git ${name} ne peut pas être récupéré`,
    advice:
      'Vérifiez l’URL et les identifiants dans les réglages Git. Le dernier commit appliqué reste en vigueur et Hearth continue d’essayer.',
  },
  CommitRejected: {
    state: 'a un commit qui ne peut pas être appliqué',
    title: (name) => `Un commit du dépôt Git ${name} ne peut pas être appliqué`,
    advice: 'Les réglages Git indiquent les problèmes. Poussez un correctif ou adoptez les objets qui existent déjà.',
  },
  RemovalPending: {
    state: 'attend votre confirmation des suppressions',
    title: (name) => `Confirmez les suppressions du dépôt Git ${name}`,
    advice:
      'Un commit a retiré de nombreux objets à la fois. Annulez-le ou confirmez la suppression dans les réglages Git.',
  },
  DeliveryFailed: {
    state: 'ne reçoit pas les notifications',
    title: (name) => `Les notifications vers ${name} n’arrivent pas`,
    advice:
      'Hearth continue d’essayer, et signalera les problèmes restants dès qu’il y parviendra. Vérifiez l’adresse et le mot de passe.',
  },
  UpdateRolledBack: {
    state: 'n’a pas pu se mettre à jour',
    title: (name) => `La mise à jour ${de(name)} a échoué`,
    advice: 'Hearth a rétabli la version précédente et ses données. Vous pouvez continuer à utiliser l’appli.',
  },
  FilesLeftBehind: {
    state: 'a des fichiers dans son ancien répertoire',
    title: (name) => `Des fichiers ${de(name)} sont restés dans son ancien répertoire`,
    advice:
      'Déplacez les fichiers dans le dossier, ou rétablissez son chemin. Ignorez ceci si vous n’en avez plus besoin.',
  },
  NewerDataFound: {
    state: 'a peut-être des données plus récentes',
    title: (name) => `${name} a peut-être des données plus récentes que sa sauvegarde`,
    advice: 'L’appli utilise la sauvegarde. Les données restées sur son disque sont conservées jusqu’à votre choix.',
  },
  ReplacedDataKept: {
    state: 'a des données remplacées',
    title: (name) => `${name} a encore des données d’avant un retour en arrière ou une restauration`,
    advice:
      'Ouvrez l’onglet Mises à jour de l’appli pour revenir à ces données ou les supprimer. Hearth les conserve jusqu’à votre décision.',
  },
  ReplacedFilesKept: {
    state: 'a des fichiers remplacés',
    title: (name) => `${name} a encore des données d’avant un retour en arrière ou une restauration`,
    advice: 'Ouvrez la page des sauvegardes pour supprimer ces fichiers. Hearth les conserve jusqu’à votre décision.',
  },
  FilesUnlisted: {
    state: 'a peut-être des fichiers non répertoriés',
    title: (name) => `${name} a peut-être des fichiers qui ne sont plus affichés`,
    advice:
      'Les fichiers plus récents sont toujours sur le disque, et sont peut-être les seules copies. Copiez-les et ajoutez-les de nouveau à l’appli. Ignorez ensuite ce problème.',
  },
  UpdateBlocked: {
    state: 'n’a pas reçu sa mise à jour',
    advice:
      'Hearth a arrêté la mise à jour avant qu’elle ne modifie des données. Vous pouvez continuer à utiliser l’appli.',
  },
  DeviceDisconnected: {
    state: 'a perdu un appareil',
    title: (name) => `Un appareil ${de(name)} a été débranché`,
    advice: 'Branchez l’appareil et vérifiez son câble, ou retirez-le de la configuration de l’appli.',
  },
  ReachUndecided: {
    state: 'accepte toutes les connexions',
    title: () => 'Votre serveur accepte toutes les connexions',
    advice: 'Limitez l’accès au réseau local, sauf si vous utilisez le serveur par Internet sans VPN.',
  },
  LanUndecided: {
    state: 'attend une décision sur le réseau local',
    title: () => 'Choisissez les applis qui peuvent accéder à votre réseau local',
    advice:
      'N’autorisez que les applis qui se connectent à d’autres appareils, comme des caméras ou des lampes. Si une appli bloquée essaie, sa page l’indique.',
  },
  PortsUndecided: {
    state: 'a des ports ouverts à Internet',
    advice: 'Limitez ces ports au réseau local, sauf si vous les redirigez volontairement sur votre routeur.',
  },
  PortsUnguarded: {
    state: 'est peut-être accessible à tout le monde',
    title: () => 'Les dossiers partagés et les ports sont peut-être accessibles à tout le monde',
    advice: 'Hearth n’a pas pu les limiter au réseau local. Vérifiez qu’iptables fonctionne sur ce serveur.',
  },
  UpgradeFailed: {
    state: 'n’a pas pu se mettre à jour',
    title: () => 'La mise à jour de Hearth a échoué',
    advice:
      'Hearth est revenu à la version qui fonctionnait, et vos applis restent en marche. Installez une autre version.',
  },
  NamespacePaused: {
    state: 'est en pause',
    title: (name) => `La réparation automatique est en pause pour ${name}`,
    advice: 'Ses applis restent en marche, mais rien n’est mis en place ni réparé avant la fin de la pause.',
  },
  MachineUnreachable: {
    state: 'est sur une machine qui ne répond pas',
    advice:
      'Vérifiez l’alimentation et le réseau de la machine. Ses applis tournent peut-être encore, donc Hearth ne les démarre pas ailleurs de lui-même.',
  },
  ApprovalOnMachine: {
    state: 'attend une approbation',
    advice: 'Cela ne s’approuve que sur la machine elle-même, pas ici avec un mot de passe.',
  },
  MoveFailed: {
    state: 'n’a pas pu changer de machine',
    advice: 'L’appli reste où elle était, avec ses données. Réessayez ou laissez-la en place, sur la page Machines.',
  },
  CopyLeftBehind: {
    state: 'a laissé des données sur son ancienne machine',
    advice:
      'Cette machine est de retour, et l’appli n’y tourne plus. Gardez ou supprimez les anciennes données sur la page Machines.',
  },
  NetworkUnconfirmed: {
    state: 'attend votre confirmation',
    title: () => 'Confirmez la nouvelle adresse IP du serveur',
    advice: 'Ouvrez les réglages à la nouvelle adresse et gardez-la, sinon l’ancienne revient.',
  },
  NetworkReverted: {
    state: 'a été annulée',
    title: () => 'Le serveur a retrouvé son ancienne adresse IP',
    advice:
      'La nouvelle adresse n’a pas fonctionné ou n’a pas été confirmée à temps. Réessayez ou masquez cet avis dans les réglages.',
  },
};
