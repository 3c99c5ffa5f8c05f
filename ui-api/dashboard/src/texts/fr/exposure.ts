import type { Translation } from '../translation';

export const exposure: Translation['exposure'] = {
  title: 'Sur Internet',
  lead: 'Chaque appli se met sur Internet depuis sa propre page. Les dossiers partagés n’y sont jamais.',
  dashboard: 'Ce tableau de bord',
  no: 'Non',
  notYet: 'Pas encore',
  expose: 'Mettre sur Internet',
  withdraw: 'Retirer d’Internet',
  question: (name) => `Mettre ${name} sur Internet ?`,
  theDashboard: 'le tableau de bord',
  warnings: {
    app: 'N’importe qui dans le monde peut y accéder et l’attaquer. Tenez-la à jour, et remplacez tout mot de passe fourni avec elle.',
    open: 'Hearth ne demande à personne de se connecter : seuls les mots de passe de l’appli protègent ses données.',
    signIn:
      'Les visiteurs se connectent d’abord à Hearth. Il leur faut une clé d’accès ou un second facteur, à configurer à la maison.',
    dashboard:
      'N’importe qui dans le monde peut accéder au tableau de bord, qui commande tout le serveur. Pour se connecter, il faut une clé d’accès ou un second facteur.',
    alternative: 'Si seule votre famille en a besoin, l’accès à distance par un réseau privé est plus sûr.',
  },
  phones: (choice, url) =>
    `Les téléphones ajoutés sans « ${choice} » y accèdent en visiteurs. S’il s’agit du tableau de bord ou si la connexion à Hearth est utilisée, cela vaut aussi pour le nom du tableau de bord. Ouvrez-y ${url}, ou ajoutez-les de nouveau.`,
  yes: 'Oui, mettre sur Internet',
  cancel: 'Garder à la maison',
  needsDomain: 'Il faut votre propre domaine, à configurer dans Adresses.',
  needsSetup: 'Confirmez d’abord sa mise en route.',
  needsApproval: 'Une approbation est attendue sur l’Accueil.',
  check: 'Essayez ensuite sur un téléphone, Wi-Fi coupé. Vos autres applis ne doivent pas s’y ouvrir.',
  failed: 'Cela n’a pas fonctionné',
  changed: 'a modifié sa présence sur Internet',
  hosted: {
    lead: 'Ce serveur est loué. Les applis s’ouvrent sous leur nom dans votre domaine, après connexion à Hearth.',
    no: 'Seulement après connexion à Hearth',
    alternative: 'Cela ne sert que pour les applis de téléphone et les visiteurs sans compte.',
    cancel: 'Garder la connexion obligatoire',
  },
  signedIn: (name) => `Bonjour, ${name}.`,
  atHomeOnly:
    'La connexion a réussi : vous pouvez ouvrir vos applis par leur adresse. Le tableau de bord ne s’ouvre qu’à la maison.',
};
