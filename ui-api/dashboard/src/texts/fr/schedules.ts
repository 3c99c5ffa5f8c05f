import type { Translation } from '../translation';

export const schedules: Translation['schedules'] = {
  none: 'Aucune tâche planifiée',
  lead: 'Exécutez une commande ou redémarrez l’appli à heure fixe, comme avec cron.',
  add: 'Ajouter une tâche',
  remove: 'Supprimer la tâche',
  runNow: 'Exécuter maintenant',
  running: 'En cours',
  due: 'En attente que l’appli soit prête',
  appStopped: 'Ne s’exécute pas tant que l’appli est arrêtée',
  succeeded: 'Réussie',
  failed: 'Échouée',
  log: 'Journal de la dernière exécution',
  name: 'Nom',
  nameHint: 'Minuscules, chiffres et tirets, par exemple « nightly-export ».',
  cron: 'Expression cron',
  cronHint:
    'Minute, heure, jour, mois et jour de la semaine, dans le fuseau horaire du serveur. « 0 2 * * * » signifie chaque nuit à 2 h.',
  action: 'Action',
  command: 'Commande',
  commandHint:
    'S’exécute dans un conteneur temporaire avec l’image, les variables et les données du service. Joignez les services par leur nom, pas par localhost.',
  service: 'Service',
  timeout: 'Durée maximale en minutes',
  actions: { Command: 'Exécuter une commande', Restart: 'Redémarrer l’appli' },
  next: (time) => `Prochaine exécution : ${time}`,
};
