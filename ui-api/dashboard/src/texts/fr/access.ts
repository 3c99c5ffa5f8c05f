import type { Translation } from '../translation';
import { de } from './numbers';

export const access: Translation['access'] = {
  title: 'Qui peut l’ouvrir',
  who: {
    Everyone: 'Tout le monde à la maison',
    Household: 'Les personnes connectées à Hearth',
    People: 'Certaines personnes seulement',
  },
  hints: {
    Everyone: 'Y compris les invités sur votre Wi-Fi. Hearth ne demande pas de se connecter.',
    Household:
      'Cette connexion fonctionne dans un navigateur, mais pas dans les applis des téléviseurs et des téléphones.',
    People: 'Elles se connectent d’abord à Hearth, dans un navigateur. Les admins peuvent toujours l’ouvrir.',
  },
  owner: (name) => `${name} (propriétaire)`,
  listed: (names) => (names.length > 0 ? `${names.join(', ')} et les admins` : 'Les admins seulement'),
  publicPaths: (paths) => `Accessible sans se connecter : ${paths.join(', ')}`,
  bypass: 'Les ports qu’elle a le droit d’utiliser sont accessibles sans se connecter.',
  keptOnPutBack: 'Les personnes qui peuvent l’ouvrir restent les mêmes.',
  askAdmin:
    'Seul un admin peut lui donner d’autres dossiers, des ports ou des appareils. Ensuite, seul un admin peut la mettre à jour.',
  belongsTo: (name) => `Appartient à ${name}`,
  changed: 'a modifié qui peut l’ouvrir',
  shared: 'Partagées avec vous',
  notServing: 'Pas en marche pour le moment',
  setup: {
    label: 'Mise en route',
    reminder: (name) => `${name} attend sa mise en route`,
    onlyYou:
      'Personne d’autre que vous ne peut l’ouvrir. Créez son compte administrateur, puis confirmez ici pour l’ouvrir aux autres.',
    onlyAdmins:
      'Seuls les admins peuvent l’ouvrir. Créez son compte administrateur, puis confirmez ici pour l’ouvrir aux autres.',
    onlyOther: (name) => `Elle est réservée à ${name} tant que sa mise en route n’est pas confirmée.`,
    open: 'Mettre en route',
    takeOver: 'M’en charger moi-même',
    confirm: 'Confirmer la mise en route',
    question: (name) => `La mise en route ${de(name)} est-elle terminée ?`,
    warning: 'Si elle n’a pas encore de compte administrateur, le prochain visiteur peut en prendre le contrôle.',
    afterwards: (who) => `Qui pourra l’ouvrir ensuite : ${who}.`,
    yes: 'Oui, l’ouvrir aux autres',
    notYet: 'Pas encore',
    later: 'Une fois sa mise en route confirmée.',
    afterInstall:
      'Quand c’est fait, choisissez « Confirmer la mise en route » sur l’Accueil. Les autres pourront alors l’ouvrir.',
    changed: 'a modifié l’état de sa mise en route',
  },
  open: {
    opening: 'Ouverture de l’appli',
    refused: 'Vous ne pouvez pas ouvrir cette appli',
    refusedHint:
      'Elle n’est pas partagée avec vous, attend sa mise en route ou n’existe plus. Demandez à son propriétaire ou à un admin.',
    otherPerson: 'Vérifier qui est connecté',
    failed: 'L’appli n’a pas pu être ouverte',
  },
};
