import type { Translation } from '../translation';
import { counted, de } from './numbers';

export const remote: Translation['remote'] = {
  title: 'Accès à distance',
  line: 'Utilisez vos applis et vos fichiers en déplacement, par un réseau privé.',
  open: 'Vos appareils',
  see: 'Voyez l’état de l’accès à distance et de vos appareils.',
  heading: (count) =>
    count === 0
      ? 'Aucun appareil n’accède à votre maison de l’extérieur.'
      : `${counted(count, 'appareil peut', 'appareils peuvent')} accéder à votre maison de l’extérieur.`,
  lead: 'Un appareil que vous ajoutez reçoit une connexion privée et chiffrée à ce serveur. Il ouvre les applis et les partages sous les mêmes noms qu’à la maison, et rien d’autre chez vous.',
  manual: 'Comment cela fonctionne',
  failed: 'Cela n’a pas fonctionné',
  devices: {
    add: 'Ajouter mon téléphone',
    off: 'Activez d’abord WireGuard.',
    name: 'Nom de l’appareil',
    nameDefault: 'Téléphone',
    before:
      'Installez-y d’abord l’appli WireGuard. Le code qui suit est valable cinq minutes, et pour ce seul appareil.',
    next: 'Afficher le code',
    preparing: 'Préparation du code…',
    code: 'Code pour l’appli WireGuard',
    steps: [
      'Dans l’appli WireGuard, touchez + et scannez ce code.',
      'Nommez le tunnel « maison » et activez-le.',
      'Si rien ne se passe ici, coupez le Wi-Fi un instant.',
    ],
    secret: 'Ce code est la clé de votre maison. Ne le montrez à personne.',
    download: 'Télécharger le fichier',
    downloadHint:
      'Pour un ordinateur, ou si vous lisez ceci sur le téléphone lui-même : importez le fichier dans l’appli WireGuard.',
    connected: (name) => `L’appareil ${name} s’est connecté.`,
    expired: 'L’appareil ne s’est pas connecté à temps',
    expiredHint:
      'Fermez cette fenêtre et réessayez. Si cela se reproduit, un admin doit vérifier que le routeur redirige le port.',
    unsafe: 'Le serveur a envoyé des réglages qui ne sont pas sûrs',
    done: 'Terminé',
    of: (name, person) => `${name} ${de(person)}`,
    lastSeen: 'Dernière connexion :',
    remove: 'Retirer',
    removeTitle: (name) => `Retirer ${name} ?`,
    removeLead: 'Il perd aussitôt sa connexion. Pour le réutiliser, ajoutez-le avec un nouveau code.',
  },
  wireguard: {
    title: 'WireGuard',
    lead: 'Il ne demande aucun compte, mais un port sur votre routeur (votre box).',
    on: 'Activer WireGuard',
    off: 'Désactiver',
    offTitle: 'Désactiver WireGuard ?',
    offLead:
      'Tous les appareils perdent leur connexion, même celui que vous utilisez peut-être. Ils la retrouvent dès qu’il est réactivé.',
    change: 'Réglages',
    save: 'Enregistrer',
    openPort: 'Demander au routeur d’ouvrir le port',
    openPortHint: 'Sans cela, ou si le routeur refuse, Hearth indique ce qu’il faut y saisir.',
    endpoint: 'Nom de votre maison sur Internet',
    endpointHint:
      'Si vous laissez vide, les appareils utilisent votre adresse publique, et ne trouvent plus la maison quand elle change.',
    port: 'Port',
    changeHint: 'Si le nom ou le port change, il faut ajouter les appareils à nouveau.',
    at: (endpoint) => `Les appareils se connectent à ${endpoint}.`,
    opened: 'Le routeur redirige le port.',
  },
  tailscale: {
    title: 'Tailscale',
    lead: 'Il fonctionne même si personne ne peut joindre votre routeur. Il faut un compte chez Tailscale ou un serveur Headscale, et leur programme sur cette machine.',
    on: 'Utiliser Tailscale',
    off: 'Se déconnecter',
    offTitle: 'Ne plus utiliser Tailscale ?',
    offLead: 'Les appareils qui passent par lui perdent leur connexion, même celui que vous utilisez peut-être.',
    server: 'Serveur Headscale',
    serverHint: 'Par exemple https://headscale.example.org. Laissez vide pour utiliser Tailscale lui-même.',
    save: 'Continuer',
    signIn: 'Se connecter',
    states: {
      NotInstalled: 'Pas installé',
      Unknown: 'Ne répond pas',
      NeedsSignIn: 'Pas connecté',
      NeedsAcceptance: 'Attend d’être accepté',
      Stopped: 'À l’arrêt',
      Connecting: 'Connexion en cours',
      Connected: 'Connecté',
    },
    at: (name) => `Dans ce réseau, le tableau de bord est à l’adresse http://${name}.`,
    expires: (day) => `La connexion expire le ${day}.`,
  },
};
