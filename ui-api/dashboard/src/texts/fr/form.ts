import type { Translation } from '../translation';

const part = { label: 'Service', hint: 'Laissez vide pour le service principal.' };

export const form: Translation['form'] = {
  add: 'Ajouter',
  remove: 'Retirer',
  item: (name, number) => `${name} ${number}`,
  choose: 'Choisir',
  automatic: 'Automatique',
  required: 'Obligatoire',
  onlyAsText: (name) => `Modifiez « ${name} » dans la vue YAML.`,
  app: {
    'spec.permissions.internet': {
      label: 'Autoriser l’accès à Internet',
      hint: 'Sinon, l’appli reste accessible sur le réseau local, mais ne peut pas se connecter à Internet.',
    },
    'spec.permissions.folders': {
      label: 'Dossiers',
      item: 'Dossier',
      hint: 'Elle ne voit aucun de vos autres fichiers.',
    },
    'spec.permissions.folders.folder': { label: 'Dossier partagé', hint: 'Par exemple media, ou media/films.' },
    'spec.permissions.folders.path': { label: 'Chemin dans le conteneur', hint: 'Par exemple /media.' },
    'spec.permissions.folders.access': {
      label: 'Niveau d’accès',
      options: { Read: 'Lecture seule', Write: 'Lecture, écriture et suppression' },
    },
    'spec.permissions.folders.service': part,
    'spec.permissions.ports': {
      label: 'Ports',
      item: 'Port',
      hint: 'Pour les serveurs de jeu, par exemple. Une interface web n’a pas besoin de port publié.',
    },
    'spec.permissions.ports.name': { label: 'Nom du port', hint: 'Un seul mot, par exemple jeu.' },
    'spec.permissions.ports.containerPort': { label: 'Port du conteneur' },
    'spec.permissions.ports.hostPort': { label: 'Port de l’hôte' },
    'spec.permissions.ports.protocol': { label: 'Protocole' },
    'spec.permissions.ports.address': {
      label: 'Adresses d’écoute',
      options: { All: 'Toutes', Lan: 'Adresses locales uniquement' },
    },
    'spec.permissions.ports.reach': {
      label: 'Connexions autorisées',
      hint: 'Si vous ne choisissez rien, seuls les appareils de votre réseau local.',
      options: { Home: 'Réseau local uniquement', Everybody: 'Tout le monde, même depuis Internet' },
    },
    'spec.permissions.ports.service': part,
    'spec.permissions.devices': {
      label: 'Appareils',
      item: 'Appareil',
      hint: 'L’appli redémarre quand un appareil est rebranché.',
    },
    'spec.permissions.devices.path': { label: 'Chemin de l’appareil', hint: 'Pour le GPU : /dev/dri.' },
    'spec.permissions.devices.service': part,
    'spec.permissions.devices.optional': {
      label: 'Tant qu’il est débranché',
      hint: 'En automatique, le paquet de l’appli décide. Sans paquet, l’appli s’arrête.',
      options: { true: 'Fonctionner sans l’appareil', false: 'Arrêter l’appli' },
    },
    'spec.permissions.apps': { label: 'Accès aux autres applis', item: 'Appli' },
    'spec.permissions.capabilities': { label: 'Capacités Linux', item: 'Capacité' },
    'spec.permissions.capabilities.name': {
      label: 'L’appli peut',
      options: {
        NET_ADMIN: 'Gérer son réseau (NET_ADMIN)',
        NET_RAW: 'Envoyer des paquets bruts (NET_RAW)',
        SYS_CHROOT: 'Utiliser chroot (SYS_CHROOT)',
        SYS_NICE: 'Augmenter sa priorité (SYS_NICE)',
      },
    },
    'spec.permissions.capabilities.service': part,
    'spec.permissions.mail': {
      label: 'Autoriser l’envoi d’e-mails par votre serveur SMTP',
      hint: 'L’appli reçoit le mot de passe du compte SMTP. Le serveur se configure dans les réglages.',
    },
    'spec.permissions.lan': {
      label: 'Autoriser l’accès au réseau local',
      hint: 'L’appli peut alors se connecter à votre routeur, NAS, caméras et autres appareils, ainsi qu’aux services de ce serveur.',
    },
    'spec.permissions.hostNetwork': {
      label: 'Utiliser le réseau de l’hôte',
      hint: 'Elle trouve alors toute seule les appareils de la maison, mais accède aussi à toutes les autres applis et à leurs bases de données.',
    },
    'spec.webPort': {
      label: 'Port hôte de l’interface web',
      hint: 'Pour les appareils qui ne résolvent pas le nom d’hôte. Laissez vide pour un choix automatique.',
    },
    'spec.access': { label: 'Accès' },
    'spec.access.who': { label: 'Accès' },
    'spec.access.people': { label: 'Utilisateurs autorisés' },
    'spec.access.setup': { label: 'Configuration initiale' },
    'spec.access.setup.by': { label: 'Configuration confiée à' },
    'spec.access.setup.done': { label: 'Configuration terminée' },
    'spec.access.publicPaths': {
      label: 'Chemins accessibles sans connexion',
      item: 'Chemin',
      hint: 'Par exemple /share, avec tout ce qui se trouve en dessous.',
    },
    'spec.hostNames': {
      label: 'Noms d’hôte supplémentaires',
      item: 'Nom d’hôte',
      hint: 'Par exemple films.home.arpa. Le DNS de votre routeur doit les faire pointer vers ce serveur.',
    },
    'spec.mainPort': {
      label: 'Port de l’interface web',
      hint: 'Le port sur lequel l’application écoute dans son conteneur.',
    },
    'spec.healthDeadlineSeconds': {
      label: 'Délai de démarrage, en secondes',
      hint: 'Passé ce délai, Hearth signale un problème.',
    },
    'spec.migrationDeadlineSeconds': {
      label: 'Délai de migration, en secondes',
      hint: 'Passé ce délai, Hearth rétablit la version précédente.',
    },
    'spec.updates': { label: 'Mises à jour automatiques' },
    'spec.updates.policy': { label: 'Mises à jour automatiques' },
    'spec.updates.minimumAgeDays': { label: 'Délai d’attente (jours)' },
    'spec.updates.tryOnCopy': { label: 'Tester d’abord les mises à jour sur une copie' },
    'spec.updates.window.start': { label: 'Pas de mise à jour avant' },
    'spec.updates.window.end': { label: 'Pas de mise à jour après' },
    'spec.data': { label: 'Données lors des mises à jour' },
    'spec.imagePullSecrets': { label: 'Identifiants de registre' },
    'spec.backup.mode': {
      label: 'Mode de sauvegarde',
      hint: 'Le gel évite un redémarrage, mais la sauvegarde ne contient pas ce que l’appli n’enregistre qu’à son arrêt.',
      options: { Stop: 'Arrêter l’appli', Freeze: 'Geler l’appli (sans redémarrage)' },
    },
    'spec.dataPolicy': {
      label: 'Quand vous retirez l’appli',
      options: { Retain: 'Conserver ses données', Delete: 'Supprimer ses données' },
    },
    'spec.driftPolicy': {
      label: 'En cas de modification hors de Hearth',
      options: { Enforce: 'Rétablir automatiquement', Report: 'Signaler seulement' },
    },
  },
};
