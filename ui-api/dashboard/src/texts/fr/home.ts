import type { Translation } from '../translation';
import { counted, thingsNeedYou, updatesAvailable } from './numbers';

export const home: Translation['home'] = {
  title: 'Accueil',
  sentences: {
    Empty: () => ['Votre maison est prête.', 'Par quoi commencer ?'],
    Fine: () => ['Tout fonctionne.'],
    UpdatesAvailable: (count) => ['Tout fonctionne.', updatesAvailable(count)],
    NothingToDo: () => ['Rien n’a besoin de vous.'],
    Working: (count) => [`Hearth s’occupe ${count === 1 ? 'd’une chose' : `de ${count} choses`}.`],
    PartlyFine: (count) => [thingsNeedYou(count), 'Le reste va bien.'],
    Snoozed: (count) => [
      'Rien de nouveau n’a besoin de vous.',
      `Vous avez reporté ${count === 1 ? 'une chose' : counted(count, 'chose')}.`,
    ],
    NeedsYou: (count) => [thingsNeedYou(count)],
  },
  isOnItsWay: (name) => `${name} arrive.`,
  isRemoved: (name) => `${name} est en cours de retrait.`,
  report: (open, all) => {
    if (open === 0) return 'Aucune appli ne peut être ouverte.';
    if (open === all) return all === 1 ? 'Votre appli peut être ouverte.' : `Les ${all} applis peuvent être ouvertes.`;
    return open === 1 ? `1 appli sur ${all} peut être ouverte.` : `${open} applis sur ${all} peuvent être ouvertes.`;
  },
  firstReport: 'Les applis fonctionnent sur votre propre serveur. Personne d’autre ne voit vos données.',
  issues: 'Ce qui a besoin de vous',
  apps: 'Applis',
  addApp: 'Ajouter une appli',
  addAppHint: 'De la Boutique, ou la vôtre',
  moreFor: (name) => `Plus d’actions pour ${name}`,
  seeWhy: 'Voir pourquoi',
};
