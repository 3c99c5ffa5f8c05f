import type { Translation } from '../translation';

export const photos: Translation['photos'] = {
  add: 'Ajouter',
  folders: 'Dossiers',
  video: {
    title: 'Votre navigateur ne peut pas lire cette vidéo.',
    hint: 'La vidéo utilise peut-être un codec que ce navigateur ne prend pas en charge, comme HEVC (H.265). Téléchargez-la ou ouvrez-la dans un autre navigateur.',
  },
  heic: {
    title: 'Aperçu HEIC indisponible',
    cause:
      'Sous Debian 12, le serveur a besoin d’une version plus récente de libheif pour lire les photos des iPhone récents. Vos originaux ne sont pas affectés.',
    install: 'Comment mettre à jour libheif',
    askAdmin: 'Demandez à un admin de vérifier la version de libheif du serveur.',
    retry: 'Les aperçus ayant déjà échoué sont régénérés le lendemain.',
  },
  backup: {
    tab: 'Sauvegarde du téléphone',
    title: 'Sauvegarder mon téléphone',
    changed: 'a modifié les réglages de sauvegarde du téléphone',
    heading: 'Sauvegardez automatiquement les photos de votre téléphone.',
    manual: 'À propos de la sauvegarde du téléphone',
    needsAccount: 'Connectez-vous avec votre propre compte pour configurer un dossier photo.',
    needsShare: 'Il vous faut un accès en écriture à un dossier partagé. Demandez-le à un admin.',
    folder: {
      title: 'Dossier photo',
      lead: 'Une appli de synchronisation copie les nouvelles photos de votre téléphone sur ce serveur par SMB. Vous les retrouvez dans Fichiers.',
      shareHint: 'Tous les utilisateurs de ce partage peuvent voir vos photos.',
      create: 'Configurer le dossier photo',
      change: 'Changer de dossier',
      open: 'Voir les photos',
    },
    immich: {
      lead: 'Immich a sa propre appli mobile, avec envoi automatique, albums et reconnaissance faciale. Les photos restent dans sa bibliothèque. Elles n’apparaissent donc pas dans vos dossiers partagés, et cette page ne suit pas leur envoi.',
      installed:
        'Immich est déjà installé. Connectez-vous avec l’appli Immich sur votre téléphone et activez la sauvegarde.',
      needs: 'Il lui faut 6 Gio de mémoire, ou 4 Gio sans reconnaissance faciale.',
      free: (size) => `Ce serveur dispose de ${size}.`,
      tooSmall: 'Ce n’est pas suffisant. Utilisez plutôt un dossier photo.',
      open: 'Ouvrir Immich',
      install: 'Voir Immich dans l’App Store',
    },
    states: {
      Waiting: 'Connectez maintenant une appli de synchronisation sur votre téléphone.',
      Active: 'Votre téléphone envoie ses photos sur ce serveur.',
      Overdue: 'Votre téléphone n’a rien envoyé depuis au moins 14 jours.',
      Blocked: 'Votre téléphone ne peut pas envoyer de photos.',
      Unknown: 'Votre dossier photo ne peut pas être vérifié pour le moment.',
    },
    waiting: 'En attente de la première photo…',
    lastUpload: 'Dernier envoi :',
    undetected: 'Aucun envoi de votre téléphone n’a été détecté depuis au moins 28 jours.',
    overdueHint:
      'Ouvrez l’appli de synchronisation sur votre téléphone et vérifiez qu’elle se connecte toujours avec les réglages ci-dessous.',
    obstacles: {
      DiskAsleep:
        'Le disque est en veille, et Hearth ne le réveille pas pour chercher de nouvelles photos. Le prochain envoi le réveillera.',
      FolderUnavailable: 'Le dossier est illisible pour le moment.',
      ShareUnavailable: 'Le partage est indisponible. Vérifiez que son disque est branché et déverrouillé.',
      FolderMissing: 'Le dossier a été renommé, déplacé ou supprimé. Remettez-le en place, ou choisissez-en un autre.',
      FolderTooLarge:
        'Le dossier est trop volumineux pour y chercher de nouvelles photos. Choisissez un dossier réservé à votre téléphone.',
      NoAccess:
        'Vous n’avez plus accès en écriture à ce partage. Choisissez un autre dossier ou demandez l’accès à un admin.',
    },
    settings: {
      title: 'Réglages SMB',
      server: 'Serveur',
      serverHint: (address) => `Si l’appli ne trouve pas le serveur, saisissez son adresse IP : ${address}`,
      share: 'Partage',
      path: 'Dossier',
      user: 'Nom d’utilisateur',
      password: 'Mot de passe',
      passwordHint: 'Votre mot de passe Hearth',
      lan: 'Votre téléphone doit être sur le même réseau que le serveur. Utilisez SMB 2 ou 3 sur le port 445 et laissez le domaine vide.',
    },
    apps: {
      title: 'Appli de synchronisation',
      ios: [
        'Installez PhotoSync depuis l’App Store d’Apple.',
        'Dans ses réglages, ajoutez une destination SMB avec les valeurs ci-dessus. Comme répertoire, choisissez le partage, puis le dossier.',
        'Transférez une photo pour tester la connexion.',
        'Activez le transfert automatique (Autotransfer) pour cette destination.',
      ],
      android: [
        'Installez FolderSync depuis Google Play et ajoutez un compte SMB avec les valeurs ci-dessus.',
        'Créez une paire de dossiers entre DCIM/Camera sur votre téléphone et le dossier ci-dessus.',
        'Choisissez la synchronisation à sens unique vers le serveur, sans synchroniser les suppressions.',
        'Lancez une première synchronisation, puis activez la planification.',
      ],
      others:
        'D’autres applis qui copient vers SMB conviennent aussi, comme SMBSync3. Ce sont des applis tierces, et certaines fonctions sont payantes.',
    },
    warn: 'M’avertir après 14 jours sans envoi',
    warnHint: 'L’avertissement s’affiche sur l’accueil et est envoyé à vos canaux de notification et aux admins.',
    stop: 'Arrêter le suivi',
    stopHint:
      'Si vous arrêtez le suivi, vos photos restent sur le serveur et votre téléphone peut continuer à en envoyer.',
    failed: 'Impossible d’enregistrer les réglages de sauvegarde du téléphone',
  },
};
