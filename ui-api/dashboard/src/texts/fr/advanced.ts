import type { Translation } from '../translation';

export const advanced: Translation['advanced'] = {
  title: 'Avancé',
  sentence: 'Tout ce que Hearth sait.',
  lead: 'Les mêmes objets que dans la ligne de commande. La plupart sont gérés par des applis, qui annulent vos modifications.',
  kinds: 'Types',
  filter: 'Filtrer',
  create: 'Nouveau',
  createNamed: (kind) => `Créer l’objet ${kind}`,
  createTitle: (kind) => `Nouvel objet ${kind}`,
  empty: (kinds) => `${kinds} : rien pour l’instant`,
  noMatch: 'Rien ne correspond au filtre',
  managed: (owner) => `Géré par ${owner}, qui annule les modifications.`,
  conditions: 'Conditions',
  tree: 'Ce qui va ensemble',
  events: 'Événements',
  remove: 'Supprimer',
  removeTitle: (name) => `Supprimer ${name} ?`,
  removeText:
    'Ce qui lui appartient est aussi supprimé. Les données sont conservées, sauf si ses réglages prévoient le contraire.',
  text: 'Configuration',
  tabs: { state: 'État', text: 'Configuration' },
  what: 'Liste',
  noState: 'Il n’a pas encore d’état',
};
