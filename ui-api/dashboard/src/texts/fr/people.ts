import type { Translation } from '../translation';
import { de, inWords } from './numbers';

export const people: Translation['people'] = {
  title: 'Personnes',
  sentence: (count) =>
    ['Personne n’a encore de compte.', 'Une personne a un compte.'][count] ??
    `${inWords(count)} personnes ont un compte.`,
  lead: 'Chaque personne a son mot de passe, son dossier et ses applis.',
  columns: { name: 'Nom', role: 'Rôle', lastSignIn: 'Dernière connexion', state: 'État' },
  never: 'Jamais',
  roles: { Member: 'Membre', Admin: 'Admin' },
  roleHints: {
    Member: 'Utilise ce qu’on lui partage et installe ses propres applis.',
    Admin: 'Gère toutes les applis, tous les dossiers et toutes les personnes.',
  },
  // The labels agree with "compte", because the gender of a person is not known.
  states: {
    active: { label: 'Actif', sentence: (name) => `${name} peut se connecter.` },
    invited: { label: 'Invitation créée', sentence: (name) => `${name} a une invitation.` },
    needsLink: {
      label: 'Nouveau lien requis',
      sentence: (name) => `${name} a besoin d’un nouveau lien pour vous rejoindre.`,
    },
    disabled: { label: 'Désactivé', sentence: (name) => `${name} ne peut pas se connecter.` },
    changing: { label: 'Mise à jour', sentence: (name) => `Mise à jour du compte ${de(name)}.` },
    paused: {
      label: 'En pause',
      sentence: (name) => `Les modifications pour ${name} attendent la reprise des réparations.`,
    },
    needsYou: { label: 'A besoin de vous', sentence: (name) => `Le compte ${de(name)} a besoin de vous.` },
    removing: { label: 'Retrait en cours', sentence: (name) => `Retrait du compte ${de(name)}.` },
  },
  signsInAs: (name) => `Se connecte sous le nom ${name}.`,
  notFound: (name) => `Personne ici ne s’appelle ${name}.`,
  changeFailed: 'La modification n’a pas été enregistrée',
  account: 'Compte',
  password: 'Mot de passe',
  hasPassword: 'Choisi',
  noPassword: 'Pas encore choisi',
  passwordHint: 'En cas d’oubli, envoyez-lui un nouveau lien pour en choisir un autre.',
  newLink: 'Créer un nouveau lien',
  email: 'Adresse e-mail',
  noEmail: 'Aucune',
  emailHint:
    'Les applis la reçoivent quand cette personne se connecte avec Hearth. Seuls les admins peuvent la modifier.',
  emailWarning:
    'Certaines applis donnent à cette personne le compte qui a cette adresse. Ne saisissez donc que la sienne.',
  ownApps: 'Ses applis',
  noApps: 'Aucune',
  connections: 'Peut se connecter à',
  allow: { Files: 'Dossiers partagés', SSH: 'SSH' },
  allowHints: {
    Files: 'Depuis le Finder, l’Explorateur ou un téléphone, avec le même mot de passe.',
    SSH: 'Une ligne de commande sur le serveur. Cela suffit pour en prendre le contrôle : ne l’accordez qu’aux personnes en qui vous avez toute confiance.',
  },
  folders: 'Dossiers',
  foldersHint: 'Cette personne a aussi son propre dossier.',
  disable: 'Désactiver',
  enable: 'Activer',
  leaving: 'Mettre fin à son accès',
  disableHint:
    'Désactiver son compte déconnecte cette personne partout. Ses applis, ses fichiers et son mot de passe sont conservés, et vous pouvez revenir en arrière.',
  lastAdmin: 'C’est le seul admin qui peut se connecter. Nommez d’abord un autre admin.',
  yourself: 'C’est vous. Seul un autre admin peut changer votre rôle ou mettre fin à votre accès.',
  invite: {
    title: 'Inviter une personne',
    nameHint: 'Un prénom suffit.',
    accountName: 'Nom de connexion',
    accountNameHint: 'Minuscules de a à z, chiffres et tirets.',
    nameTaken: 'Quelqu’un se connecte déjà sous ce nom. Choisissez-en un autre.',
    nameOnMachine: 'Le serveur a déjà un compte à ce nom. Choisissez-en un autre.',
    samePerson: 'C’est la même personne',
    samePersonHint:
      'Hearth avait créé ce compte. La personne le récupère, avec son mot de passe, ses fichiers et ses applis.',
    onlyLook: 'Elle peut seulement regarder, sans rien modifier',
    folders: 'Dossiers que cette personne peut ouvrir',
    action: 'Créer le lien',
    failed: 'L’invitation n’a pas abouti',
    slow: 'Le compte n’est pas encore prêt. La page de cette personne en donne la raison.',
    send: (name) => `Envoyez ce lien à ${name}`,
    explanation:
      'La personne l’ouvre sur le réseau de votre maison et choisit un mot de passe. Quiconque a le lien peut le faire, une seule fois.',
    link: 'le lien',
    code: 'Code qui ouvre le lien sur un téléphone',
    byAddress: (host) => `Si son appareil ne trouve pas ${host}, envoyez le lien par numéro.`,
    linkByAddress: 'le lien par numéro',
    validUntil: (time) => `Le lien est valable jusqu’au ${time}.`,
    done: 'Terminé',
  },
  remove: {
    open: 'Retirer',
    title: (name) => `Retirer ${name} ?`,
    action: (name) => `Retirer ${name}`,
    account:
      'Son compte et son accès à tous les dossiers et à toutes les applis prennent fin maintenant. C’est définitif.',
    folder:
      'Son propre dossier disparaît de Dossiers et partages, pour vous aussi. Copiez d’abord ce que cette personne veut emporter.',
    apps: (names) => `Ses applis sont retirées : ${names}. Les données restent sur le serveur.`,
    files: 'Ses fichiers restent sur le serveur, dans :',
    nothingCreated: 'Hearth ne lui a pas créé de compte, rien ne change donc sur le serveur.',
    keep: 'Garder le compte',
    done: (name) => `Le compte ${de(name)} a été retiré.`,
  },
};
