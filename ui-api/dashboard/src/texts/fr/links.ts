import type { Translation } from '../translation';

export const links: Translation['links'] = {
  title: (name: string) => `Envoyer un lien vers ${name}`,
  gather: {
    about:
      'La sélection est copiée ici dans un nouveau dossier, et le lien mène à ce dossier. Les originaux restent à leur place.',
    name: 'Envoi',
    button: 'Copier et continuer',
  },
  cannotGather:
    'Pour envoyer plusieurs éléments, Hearth les copie dans un nouveau dossier, mais vous ne pouvez que lire ici. Envoyez-les un par un, ou envoyez leur dossier.',
  purpose: 'À quoi sert le lien',
  Download: 'Voir et télécharger',
  Upload: 'Déposer des fichiers',
  aboutFile: 'Toute personne qui a le lien peut télécharger ce fichier, sans compte.',
  aboutFolder:
    'Toute personne qui a le lien peut télécharger tout ce dossier, y compris ce qui y sera ajouté, sans compte.',
  aboutUpload:
    'Toute personne qui a le lien peut ajouter des fichiers à ce dossier. Elle n’y voit rien et ne remplace rien.',
  lifetime: 'Valable pendant',
  forever: 'Sans date de fin',
  maxSize: 'Dépôts au total, au plus',
  password: 'Mot de passe (facultatif)',
  passwordHint: 'Au moins 8 caractères. Transmettez-le autrement que le lien.',
  create: 'Créer le lien',
  createFailed: 'Le lien n’a pas pu être créé',
  notAllowed:
    'Vous ne pouvez pas envoyer de liens vers ce dossier. Un administrateur peut l’autoriser dans le partage du dossier.',
  needsAccount: 'Un lien appartient à une personne. Connectez-vous avec votre propre compte pour en créer un.',
  atHome: 'Les liens ne fonctionnent que pour les personnes présentes sur le réseau de la maison.',
  askAdmin: 'Un administrateur peut les autoriser sur internet.',
  allowInternet: 'Autoriser les liens sur internet',
  onInternet: 'Les liens fonctionnent aussi sur internet.',
  shownOnce: 'Copiez le lien maintenant. Hearth ne le conserve pas et ne pourra pas le réafficher.',
  theLink: 'le lien',
  code: 'Le lien sous forme de code pour l’appareil photo d’un téléphone',
  send: 'L’envoyer',
  done: 'Terminé',
  empty: 'Pas encore de liens',
  emptyHint: 'Sélectionnez un fichier ou un dossier, et envoyez un lien à quelqu’un qui n’a pas de compte.',
  item: 'Fichier ou dossier',
  of: (name: string) => `Lien de ${name}`,
  withPassword: 'Avec mot de passe',
  received: (used: string, most: string) => `Reçu : ${used} sur ${most}`,
  visits: 'Visites',
  ends: 'Fin',
  expired: 'Expiré',
  revoke: 'Révoquer',
  revokeAction: (name: string) => `Révoquer le lien vers ${name}`,
  revokeText: 'Il cesse aussitôt de fonctionner, même pour les transferts en cours. Les fichiers restent.',
  mayLink: 'Peut envoyer des liens à des personnes sans compte',
  label: 'Liens vers des fichiers',
  theLinks: 'la page des liens',
  warning:
    'Toute personne sur internet qui a un lien pourra l’utiliser, y compris les liens existants. Ils reçoivent leur propre nom dans votre domaine, où rien d’autre ne répond.',
};
