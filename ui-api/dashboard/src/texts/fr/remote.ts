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
  guide: 'L’utiliser sur mon téléphone',
  manual: 'Comment cela fonctionne',
  failed: 'Cela n’a pas fonctionné',
  devices: {
    add: 'Ajouter mon téléphone',
    off: 'Activez d’abord WireGuard.',
    notReady: 'Un téléphone ne peut pas encore se connecter. Cette page indique ce qui manque.',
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
      'Fermez cette fenêtre et réessayez. Si cela se reproduit, un admin doit vérifier la voie d’entrée : le port du routeur, IPv6 ou le relais.',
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
    lead: 'Il ne demande aucun compte, mais une voie d’entrée : un port sur votre routeur (votre box), IPv6 ou un relais.',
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
    withRelay: {
      openPortHint: 'Votre relais n’a besoin d’aucun port sur le routeur.',
      endpointHint:
        'Si vous laissez vide, les appareils utilisent l’adresse de votre relais, et il faut les ajouter à nouveau si elle change.',
    },
  },
  ipv6: {
    title: 'IPv6',
    lead: 'Beaucoup de lignes sans adresse IPv4 publique sont joignables par IPv6. Cela ne coûte rien, mais ne fonctionne que pour les visiteurs dont le réseau a IPv6.',
    on: 'Utiliser IPv6',
    change: 'Modifier',
    save: 'Enregistrer',
    effect:
      'Hearth publie l’adresse IPv6 de ce serveur pour WireGuard et pour les applis que vous mettez sur Internet, et la suit quand elle change. Tout le reste de Hearth reste à la maison.',
    openPorts: 'Demander au routeur de laisser passer les ports',
    openPortsHint: 'Beaucoup de routeurs ne le proposent pas. Hearth indique alors ce qu’il faut y autoriser.',
    at: (address) => `L’adresse du serveur est ${address}.`,
    only: 'Publier seulement l’adresse IPv6',
    onlyHint:
      'Pour une ligne dont l’adresse IPv4 est partagée avec d’autres foyers. Les appareils essaieraient celle-ci, sans jamais se connecter.',
    notYet: 'Il est activé, mais aucune adresse n’est encore publiée.',
    opened: 'Le routeur laisse passer les ports.',
    off: 'Ne plus utiliser IPv6',
    offTitle: 'Ne plus utiliser IPv6 ?',
    offLead:
      'Hearth ne publie plus l’adresse. Les appareils et les visiteurs sans autre voie d’entrée perdent leur connexion, même celui que vous utilisez peut-être. Fermez les ports que vous avez ouverts vous-même sur le routeur.',
  },
  relay: {
    title: 'Relais',
    lead: 'Une petite machine louée prête son adresse publique à votre maison. Cela fonctionne sur toute ligne, sans port sur votre routeur, et elle ne garde aucune de vos données.',
    on: 'Configurer un relais',
    change: 'Nouveau code ou nouvelle adresse',
    before:
      'Louez la plus petite machine avec Debian 12 ou 13 et une adresse IPv4 publique. Les étapes suivantes indiquent quoi y faire.',
    replaces:
      'Vous recevez un nouveau code, et l’ancien cesse de fonctionner. Personne n’entre par le relais tant que vous n’y avez pas saisi le nouveau. Si vous changez l’adresse, faites-le depuis la maison.',
    address: 'Adresse IPv4 du relais',
    addressHint: 'Son hébergeur l’affiche, par exemple 203.0.113.5.',
    ipv6Address: 'Adresse IPv6 du relais',
    ipv6AddressHint: 'Nécessaire seulement si votre maison n’a pas du tout d’IPv4. Sinon, laissez vide.',
    next: 'Continuer',
    preparing: 'Préparation du code…',
    unsafe: 'Le serveur a envoyé une clé qui n’est pas sûre',
    install: 'Installez Hearth sur la machine louée',
    installHint: 'Copiez-y les deux paquets, et lancez cette commande. Docker n’est pas nécessaire.',
    installLink: 'Où les obtenir',
    firewall: 'Ouvrez les ports dans le pare-feu de son hébergeur',
    ports: 'UDP 51820 et 51821, TCP 443, et TCP 8430 à 8449. Passez cette étape si l’hébergeur n’a pas de pare-feu.',
    run: 'Lancez cette commande sur la machine louée',
    secret:
      'Ce code est la clé du relais. Ne le montrez à personne. Il n’est affiché que maintenant, et vous pourrez en créer un autre.',
    waiting: 'En attente de la connexion du relais.',
    joined: 'Le relais s’est connecté.',
    afterwards:
      'Les noms de votre domaine suivent d’eux-mêmes. Les appareils et les amis qui utilisent l’adresse propre de votre maison ont besoin d’un nouveau code.',
    done: 'Terminé',
    states: {
      NotApproved: 'Attend une approbation',
      NotJoined: 'Attend la saisie de son code',
      Connected: 'Connecté',
      Away: 'Ne répond pas',
    },
    at: (address) => `L’adresse du relais est ${address}.`,
    check:
      'Vérifiez que la machine louée est allumée, et que le pare-feu de son hébergeur autorise le port UDP 51821. Tout continue de fonctionner à la maison.',
    off: 'Retirer le relais',
    offTitle: 'Retirer le relais ?',
    offLead:
      'Si votre maison n’a pas d’autre voie d’entrée, les appareils en déplacement, les applis et les liens sur Internet et les sauvegardes de vos amis cessent de fonctionner. Cela vaut aussi pour l’appareil que vous utilisez peut-être. Tout continue de fonctionner à la maison.',
    keepAddress: (address) =>
      `Gardez la machine louée jusqu’à ce qu’aucun de vos noms ne mène plus à ${address}. Le prochain locataire de cette adresse recevrait vos visiteurs.`,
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
