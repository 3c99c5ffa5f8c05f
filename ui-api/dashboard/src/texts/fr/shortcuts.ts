import type { Translation } from '../translation';

export const appPages: Translation['appPages'] = {
  title: 'Autres pages',
  count: (count) => (count === 0 ? 'Aucune' : String(count)),
  add: 'Ajouter une page',
  lead: 'Elle reçoit sa propre adresse. Les mêmes personnes que pour l’appli peuvent l’ouvrir, et elle n’est pas mise sur Internet avec elle.',
  named: (name) => `Page ${name}`,
  leadsTo: (service, port) => `Mène au port ${port} de ${service}.`,
  noAddress: 'Pas d’adresse pour le moment',
  name: 'Nom de la page',
  nameHint: 'Avec sync, la page de media.local se trouve à media-sync.local.',
  service: 'Partie de l’appli',
  serviceHint: 'Cette partie peut redémarrer.',
  port: 'Port de cette partie',
  portHint: 'Le port auquel son programme répond, par exemple 8384.',
  hostNames: 'Autres adresses',
  hostNamesHint: 'Séparez-les par des virgules. Votre routeur doit les diriger vers ce serveur.',
  save: 'Enregistrer',
  remove: (name) => `Retirer la page ${name}`,
};

export const shortcuts: Translation['shortcuts'] = {
  title: 'Raccourcis',
  lead: 'Un raccourci est une tuile de l’accueil pour quelque chose que Hearth ne fait pas tourner, comme une imprimante ou un ancien NAS.',
  one: 'Raccourci',
  add: 'Ajouter un raccourci',
  leadsTo: (target) => `Mène à ${target}`,
  name: 'Nom',
  url: 'Adresse web',
  urlHint: 'Par exemple http://192.168.1.30',
  serve: 'Lui donner une adresse de Hearth',
  serveHint: 'Hearth transmet alors les visiteurs à l’appareil. Saisissez ci-dessus l’adresse numérique de l’appareil.',
  slug: 'Nom dans l’adresse',
  slugHint: 'Avec imprimante, il se trouve à imprimante.local.',
  access:
    'Choisissez qui voit la tuile et peut utiliser l’adresse de Hearth. L’adresse propre de l’appareil reste ouverte.',
  save: 'Enregistrer',
  remove: (name) => `Retirer le raccourci ${name}`,
};
