import type { Translation } from '../translation';

const part = { label: 'Pour quel composant', hint: 'Laissez vide pour le composant principal.' };

export const form: Translation['form'] = {
  add: 'Ajouter',
  remove: 'Retirer',
  item: (name, number) => `${name} ${number}`,
  choose: 'Choisir',
  automatic: 'Automatique',
  required: 'Obligatoire',
  onlyAsText: (name) => `Le réglage « ${name} » se modifie en texte.`,
  app: {
    'spec.permissions.internet': {
      label: 'Elle peut utiliser Internet',
      hint: 'Sans cela, l’appli fonctionne toujours à la maison, mais ne peut rien charger de l’extérieur.',
    },
    'spec.permissions.folders': {
      label: 'Dossiers',
      item: 'Dossier',
      hint: 'Elle ne voit aucun de vos autres fichiers.',
    },
    'spec.permissions.folders.folder': { label: 'Votre dossier', hint: 'Par exemple media, ou media/films.' },
    'spec.permissions.folders.path': { label: 'Où l’appli le trouve', hint: 'Par exemple /media.' },
    'spec.permissions.folders.access': {
      label: 'Ce qu’elle peut faire',
      options: { Read: 'Lire seulement', Write: 'Lire, modifier et supprimer' },
    },
    'spec.permissions.folders.service': part,
    'spec.permissions.ports': {
      label: 'Ports',
      item: 'Port',
      hint: 'Pour les jeux, par exemple. Les pages web n’en ont pas besoin.',
    },
    'spec.permissions.ports.name': { label: 'À quoi il sert', hint: 'Un seul mot, par exemple jeu.' },
    'spec.permissions.ports.containerPort': { label: 'Port dans l’appli' },
    'spec.permissions.ports.hostPort': { label: 'Port sur ce serveur' },
    'spec.permissions.ports.protocol': { label: 'Protocole' },
    'spec.permissions.ports.address': {
      label: 'Adresses de ce serveur',
      options: { All: 'Toutes', Lan: 'Seulement celles de votre réseau' },
    },
    'spec.permissions.ports.reach': {
      label: 'Qui peut se connecter',
      hint: 'Si vous ne choisissez rien, tous ceux qui peuvent joindre ce serveur.',
      options: { Home: 'Seulement les appareils à la maison', Everybody: 'Tout le monde, même depuis Internet' },
    },
    'spec.permissions.ports.service': part,
    'spec.permissions.devices': {
      label: 'Appareils',
      item: 'Appareil',
      hint: 'Elle attend tant que l’un d’eux est débranché.',
    },
    'spec.permissions.devices.path': { label: 'Chemin de l’appareil', hint: 'La puce graphique est /dev/dri.' },
    'spec.permissions.devices.service': part,
    'spec.permissions.apps': { label: 'Autres applis qu’elle peut contacter', item: 'Appli' },
    'spec.permissions.capabilities': { label: 'Droits spéciaux', item: 'Droit' },
    'spec.permissions.capabilities.name': {
      label: 'Elle peut',
      options: {
        NET_ADMIN: 'Gérer son réseau (NET_ADMIN)',
        NET_RAW: 'Envoyer des paquets bruts (NET_RAW)',
        SYS_CHROOT: 'Isoler ses programmes (SYS_CHROOT)',
        SYS_NICE: 'Passer en priorité (SYS_NICE)',
      },
    },
    'spec.permissions.capabilities.service': part,
    'spec.permissions.mail': {
      label: 'Elle peut envoyer des e-mails par votre serveur d’e-mail',
      hint: 'Elle connaît alors le mot de passe de ce compte. Le serveur s’indique dans les réglages.',
    },
    'spec.permissions.hostNetwork': {
      label: 'Elle partage le réseau de ce serveur',
      hint: 'Elle trouve alors toute seule les appareils de la maison, mais accède aussi à toutes les autres applis et à leurs bases de données.',
    },
    'spec.webPort': {
      label: 'Port de ses pages',
      hint: 'Pour les appareils qui ne trouvent pas son nom. Si vous laissez vide, Hearth en choisit un.',
    },
    'spec.access': { label: 'Qui peut l’ouvrir' },
    'spec.access.who': { label: 'Qui peut l’ouvrir' },
    'spec.access.people': { label: 'Personnes qui peuvent l’ouvrir' },
    'spec.access.setup': { label: 'Mise en route' },
    'spec.access.setup.by': { label: 'Qui la met en route' },
    'spec.access.setup.done': { label: 'Sa mise en route est terminée' },
    'spec.access.publicPaths': {
      label: 'Pages accessibles sans se connecter',
      item: 'Chemin',
      hint: 'Par exemple /share, avec tout ce qui se trouve en dessous.',
    },
    'spec.hostNames': {
      label: 'Autres adresses',
      item: 'Adresse',
      hint: 'Par exemple films.home.arpa. Votre routeur doit les diriger vers ce serveur.',
    },
    'spec.healthDeadlineSeconds': {
      label: 'Délai de démarrage, en secondes',
      hint: 'Passé ce délai, Hearth signale un problème.',
    },
    'spec.migrationDeadlineSeconds': {
      label: 'Délai de conversion des données lors d’une mise à jour, en secondes',
      hint: 'Passé ce délai, Hearth rétablit la version précédente.',
    },
    'spec.updates': { label: 'Mises à jour automatiques' },
    'spec.updates.policy': { label: 'Mises à jour automatiques' },
    'spec.updates.window.start': { label: 'Pas de mise à jour avant' },
    'spec.updates.window.end': { label: 'Pas de mise à jour après' },
    'spec.data': { label: 'Ses données lors d’une mise à jour' },
    'spec.imagePullSecrets': { label: 'Téléchargements privés' },
    'spec.dataPolicy': {
      label: 'Quand vous retirez l’appli',
      options: { Retain: 'Conserver ses données', Delete: 'Supprimer ses données' },
    },
    'spec.driftPolicy': {
      label: 'Quand autre chose la modifie',
      options: { Enforce: 'La rétablir', Report: 'Seulement me prévenir' },
    },
  },
};
