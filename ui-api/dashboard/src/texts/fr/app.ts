import type { Translation } from '../translation';
import { counted, de } from './numbers';

export const app: Translation['app'] = {
  // A sentence follows a name of unknown gender, so it has no word that must agree with the name.
  states: {
    ready: { sentence: 'fonctionne', short: 'Fonctionne' },
    stopped: { sentence: 'est à l’arrêt', short: 'À l’arrêt' },
    removing: { sentence: 'est en cours de retrait', short: 'Retrait en cours' },
    downloading: { sentence: 'se télécharge', short: 'Téléchargement' },
    starting: { sentence: 'démarre', short: 'Démarrage' },
    connecting: { sentence: 'reçoit son adresse', short: 'Reçoit son adresse' },
    changing: { sentence: 'se met en place', short: 'Mise en place' },
    backingUp: { sentence: 'est à l’arrêt pour sa sauvegarde', short: 'Sauvegarde en cours' },
    restoring: { sentence: 'est en cours de restauration', short: 'Restauration' },
    unknown: { sentence: 'vient d’arriver', short: 'Vient d’arriver' },
  },
  marks: {
    ready: 'Fonctionne',
    busy: 'En cours',
    wait: 'En attente',
    need: 'A besoin de vous',
    flaw: 'Fonctionne, avec un problème',
    fault: 'En panne',
    paused: 'En pause',
    removing: 'Retrait en cours',
    stopped: 'À l’arrêt',
  },
  pausedUntil: (time) => ({
    sentence: `reste sans réparations jusqu’à ${time}`,
    short: `Réparations en pause jusqu’à ${time}`,
  }),
  step: (index, total, step) => `${index} sur ${total}, ${step.toLowerCase()}`,
  amount: (done, of) => `${done} sur ${of}`,
  openNamed: (name) => `Ouvrir ${name}`,
  settingUp: (name) => `Mise en place ${de(name)}`,
  removingApp: (name) => `Retrait ${de(name)}`,
  parts: {
    'db database postgres postgresql mysql mariadb mongo mongodb': 'Base de données',
    'redis valkey cache memcached': 'Cache',
    'web app server frontend webserver': 'Programme principal',
    'worker jobs scheduler cron queue': 'Tâches de fond',
    'migrate migrations migration init setup': 'Préparation',
  },
  menu: {
    details: 'Détails et réglages',
    start: 'Démarrer',
    stop: 'Arrêter',
    restart: 'Redémarrer',
    check: 'Vérifier maintenant',
    pause: 'Mettre les réparations en pause',
    resume: 'Reprendre les réparations',
    remove: 'Retirer',
    failed: 'Hearth n’a pas pu le faire',
  },
  restart: {
    title: (name) => `Redémarrer ${name} ?`,
    text: 'L’appli s’arrête, puis redémarre. Ses données sont conservées.',
    action: (name) => `Redémarrer ${name}`,
  },
  pause: {
    title: (name) => `Mettre en pause les réparations ${de(name)} ?`,
    text: 'Hearth laisse l’appli telle quelle, pour que vous puissiez intervenir vous-même. Elle reste en marche.',
    howLong: 'Durée',
    hours: (hours) => (hours === 24 ? 'Un jour' : counted(hours, 'heure')),
    action: 'Mettre en pause',
    keep: 'Continuer à la réparer',
  },
  remove: {
    title: (name) => `Retirer ${name} ?`,
    removed: (url) => `L’appli et l’adresse ${url} sont retirées.`,
    dataKept: 'Ses données restent sur ce serveur.',
    copiesRemoved:
      'Les copies faites avant ses mises à jour sont supprimées, ainsi que les données mises de côté lors d’un retour à une version précédente.',
    undo: 'Vous pouvez la récupérer avec ses données, depuis la Boutique.',
    dataSize: (size, count) =>
      `Cela fait ${size} dans ${count} fichiers, avec toutes les photos et tous les documents qu’elle garde.`,
    dataRemoved: 'Ses données sont supprimées. Personne ne pourra les récupérer.',
    deleteData: 'Supprimer aussi ses données',
    action: (name) => `Retirer ${name}`,
  },
  deleteData: {
    start: 'Supprimer ses données',
    title: (name) => `Supprimer les données ${de(name)} ?`,
    how: 'Cela comprend les photos et fichiers qu’elle gardait pour vous, mais aucun dossier partagé.',
    action: 'Supprimer définitivement',
    hasNamesake: 'Une appli de ce nom est installée. Retirez-la d’abord.',
  },
  otherPasswords: {
    title: 'Ses autres mots de passe',
    hint: 'L’appli les utilise elle-même. Ils ne servent pas à vous connecter, et en changer un peut arrêter l’appli.',
  },
};
