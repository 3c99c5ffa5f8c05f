/** Sentences of the server in French. A language model translated them. */
import type { Sentences } from '../server';

export const fr: Sentences = {
  // What an app may do.
  'It can {phrase}.': 'L’appli peut {phrase}.',
  'Its service {name} can {phrase}.': 'Son service {name} peut {phrase}.',
  '{phrase} That includes all traffic of this machine and its apps.':
    '{phrase} Cela inclut tout le trafic de ce serveur et de ses applis.',
  'It shares the network of this machine, so it can open ports and reach every other app and its database.':
    'L’appli partage le réseau de ce serveur : elle peut ouvrir des ports et joindre toutes les autres applis et leurs bases de données.',
  'call the app {name}': 'appeler l’appli {name}',
  'reach the internet': 'accéder à Internet',
  'be reached at port {port} by {phrase}': 'recevoir sur le port {port} des connexions {phrase}',
  'devices at home only': 'des appareils de la maison seulement',
  'devices at home': 'des appareils de la maison',
  'everybody who reaches this machine, also from the internet':
    'de tous ceux qui atteignent ce serveur, y compris depuis Internet',
  'every device that reaches this machine': 'de tout appareil qui atteint ce serveur',
  'read the files in the folder {name}': 'lire les fichiers du dossier {name}',
  'read, change and delete the files in the folder {name}':
    'lire, modifier et supprimer les fichiers du dossier {name}',
  'use a serial device, such as a radio stick ({name})': 'utiliser un appareil série, comme une clé radio ({name})',
  'use the graphics chip ({name})': 'utiliser la puce graphique ({name})',
  'use a chip for machine learning ({name})': 'utiliser une puce d’apprentissage automatique ({name})',
  'use a camera or another video device ({name})': 'utiliser une caméra ou un autre appareil vidéo ({name})',
  'use speakers and microphones ({name})': 'utiliser les haut-parleurs et les micros ({name})',
  'control USB devices, including disks ({name})': 'contrôler les appareils USB, disques compris ({name})',
  'create VPN tunnels ({name})': 'créer des tunnels VPN ({name})',
  'use a device ({name})': 'utiliser un appareil ({name})',
  'change the addresses, routes and firewall of the network it uses ({name})':
    'modifier les adresses, les routes et le pare-feu du réseau utilisé ({name})',
  'send and read raw network packets, as ping does ({name})':
    'envoyer et lire des paquets réseau bruts, comme le fait ping ({name})',
  'confine its programs to a directory, as an SSH server does ({name})':
    'confiner ses programmes dans un répertoire, comme le fait un serveur SSH ({name})',
  'give its programs priority over others ({name})': 'donner la priorité à ses programmes ({name})',
  'use a privilege of Linux ({name})': 'utiliser un privilège de Linux ({name})',
  // The descriptions of the folders that Hearth creates.
  'Movies, series, music and downloads': 'Films, séries, musique et téléchargements',
  'Photos and home videos': 'Photos et vidéos de famille',
  'Documents and scans': 'Documents et numérisations',
  'Personal files': 'Fichiers personnels',

  // What an admin approves.
  'Apps and shares can be given everything in {path}.':
    'Les applis et les partages peuvent recevoir tout le contenu de {path}.',
  'All data, with all accounts and their passwords, is backed up to {place}.':
    'Toutes les données, avec tous les comptes et leurs mots de passe, sont sauvegardées sur {place}.',
  'People and their passwords are restored from the backup target {name}.':
    'Les personnes et leurs mots de passe sont restaurés depuis la sauvegarde sur {name}.',
  'The file system {name} is mounted, and apps and shares can be given everything on it.':
    'Le système de fichiers {name} est monté, et les applis et les partages peuvent recevoir tout son contenu.',
  'Everything on {drives} is erased, which cannot be undone.':
    'Tout le contenu de {drives} est effacé, sans retour possible.',
  'Devices that people add reach apps and shares from anywhere, through UDP port {port} and the network {network}.':
    'Les appareils ajoutés atteignent les applis et les partages de partout, par le port UDP {port} et le réseau {network}.',
  'This machine gets an address from the router on {name}.': 'Ce serveur reçoit une adresse du routeur sur {name}.',
  'This machine gets the address {address} on {name}, with the router {router} and the name server {servers}.':
    'Ce serveur reçoit l’adresse {address} sur {name}, avec le routeur {router} et le serveur de noms {servers}.',
  'The new address was not confirmed, so the machine has its former address':
    'La nouvelle adresse n’a pas été confirmée',
  'Another device has the address {address}, so the machine has its former address':
    'Un autre appareil a l’adresse {address}',
  'The router is asked to open UDP port {port} to the internet.':
    'Hearth demande au routeur d’ouvrir le port UDP {port} sur Internet.',
  'This machine joins a network at {server}. Every device in it reaches the machine as if it were at home.':
    'Ce serveur rejoint un réseau chez {server}. Chaque appareil de ce réseau l’atteint comme s’il était à la maison.',
  'TCP port {port} answers the internet, and everybody with its code can store backups here.':
    'Le port TCP {port} répond à Internet, et toute personne qui a son code peut stocker des sauvegardes ici.',
  // Plans of installations and updates.
  'Only an admin can allow it': 'Seul un admin peut l’autoriser',
  'There is no folder called {name} yet': 'Il n’y a pas encore de dossier {name}',
  'It may not start, because one of its ports is in use.':
    'L’appli risque de ne pas démarrer, car un de ses ports est occupé.',
  'It does not start until there is a folder called {name}.':
    'L’appli ne démarre pas tant qu’il n’y a pas de dossier {name}.',
  'It does not start until the device {name} is plugged in.':
    'L’appli ne démarre pas tant que le périphérique {name} n’est pas branché.',
  'It gets port {free}, because {name} uses port {port}. Devices that expect port {same} do not reach this app.':
    'L’appli reçoit le port {free}, car {name} utilise le port {port}. Les appareils qui attendent le port {same} ne l’atteignent pas.',
  'This machine has no such device; the app would wait for it':
    'Ce serveur n’a pas cet appareil ; l’appli l’attendrait',
  'Devices that expect port {port} reach {name} instead':
    'Les appareils qui attendent le port {port} atteignent {name} à la place',
  'It will probably not work without this permission: {phrase}':
    'L’appli ne fonctionnera sans doute pas sans cette autorisation : {phrase}',
  'Requested, but not in its permissions: {phrase}': 'Demandé, mais pas autorisé : {phrase}',
  '{reason}: no such device is plugged in. An admin can add one later.':
    '{reason} : aucun appareil de ce type n’est branché. Un admin peut en ajouter un plus tard.',
  'It continues with the data and passwords of the removed app {name}. Choose another name to start empty.':
    'L’appli reprend les données et les mots de passe de l’appli retirée {name}. Choisissez un autre nom pour partir de zéro.',
  'It starts empty. The data of another removed app called {name} is kept, but not used.':
    'L’appli démarre vide. Les données d’une autre appli retirée nommée {name} sont conservées, mais pas utilisées.',
  'People who may open it sign in to it with their Hearth account.':
    'Les personnes autorisées s’y connectent avec leur compte Hearth.',
  'It has no sign-in: everybody in your network can open it.':
    'L’appli ne demande pas de connexion : tout le monde sur votre réseau peut l’ouvrir.',
  'Its first visitor becomes its administrator, so Hearth lets only {phrase} open it until you confirm that it is set up.':
    'Son premier visiteur devient son administrateur. Hearth ne laisse donc entrer que {phrase}, jusqu’à ce que vous confirmiez qu’elle est configurée.',
  you: 'vous',
  admins: 'les admins',
  'Its setup is not protected: its pages also answer at a port of this machine, where the first visitor becomes its administrator. Set it up as soon as it runs.':
    'Sa configuration n’est pas protégée : ses pages répondent aussi sur un port de ce serveur, où le premier visiteur devient son administrateur. Configurez-la dès qu’elle fonctionne.',
  'It uses the network of this machine, where everybody in your network reaches it without signing in to Hearth.':
    'L’appli utilise le réseau de ce serveur, où tout le monde sur votre réseau l’atteint sans se connecter à Hearth.',
  'It has ports of this machine, where everybody in your network reaches it without signing in to Hearth.':
    'L’appli a des ports de ce serveur, où tout le monde sur votre réseau l’atteint sans se connecter à Hearth.',
  'Existing accounts keep their passwords. The password that Hearth generates is only for a first account.':
    'Les comptes existants gardent leur mot de passe. Celui que Hearth génère ne sert qu’à un premier compte.',
  'It gets its own database on the {engine} that apps share. That is part of its backups.':
    'L’appli reçoit sa propre base de données sur le {engine} commun. Celle-ci fait partie de ses sauvegardes.',
  'The original is stopped, and its data is kept. If the app does not work, the original runs again.':
    'L’original est arrêté et ses données sont conservées. Si l’appli ne fonctionne pas, l’original redémarre.',
  'That version may not understand the present data, which is copied first.':
    'Cette version risque de ne pas comprendre les données actuelles, qui sont d’abord copiées.',
  'The update in progress is cancelled, and its changes are undone.':
    'La mise à jour en cours est annulée, ainsi que ses modifications.',
  'A version that is held back is skipped. Later ones are offered again.':
    'Une version retenue est ignorée. Les suivantes sont de nouveau proposées.',
  'The app is stopped. The new version is tested when you start it.':
    'L’appli est à l’arrêt. La nouvelle version sera testée quand vous la démarrerez.',
  // Refused names, passwords and codes.
  'the password must have at least {count} characters': 'Le mot de passe doit comporter au moins {count} caractères',
  'the password must have at most {count} bytes': 'Le mot de passe ne doit pas dépasser {count} octets',
  'this is not your password': 'Ce n’est pas votre mot de passe',
  'this is not the code that the server shows; `hearth dashboard` prints it again':
    'Ce n’est pas le code affiché par le serveur ; « hearth dashboard » l’affiche de nouveau',
  "this is not the code that the app should show now; if it keeps failing, compare your clock with the server's, which says {time} UTC":
    'Ce n’est pas le code que l’appli devrait afficher. Si cela continue, comparez votre horloge à celle du serveur, qui indique {time} UTC',
  'this key does not open the backups': 'Cette clé n’ouvre pas les sauvegardes',
  'the server has an account of this name already; choose another':
    'Le serveur a déjà un compte de ce nom ; choisissez-en un autre',
  'somebody has this name already; choose another': 'Quelqu’un a déjà ce nom ; choisissez-en un autre',
  '{name} is reserved; choose another name': '{name} est réservé ; choisissez un autre nom',
  '{name} must start with a letter and have at most {count} characters':
    '{name} doit commencer par une lettre et ne pas dépasser {count} caractères',
  '{name} contains {letter}; only a-z, 0-9 and - are allowed':
    '{name} contient {letter} ; seuls a-z, 0-9 et - sont autorisés',
  'must not be empty': 'Ne doit pas être vide',
  'must be one line of at most {count} characters, without a colon':
    'Une seule ligne de {count} caractères au plus, sans deux-points',
  'there is no app at this address that you may open': 'Il n’y a à cette adresse aucune appli que vous puissiez ouvrir',
  // Issues that a check of the machine finds.
  'The disk at {place} is full': 'Le disque de {place} est plein',
  'The disk at {place} is running out of space': 'Le disque de {place} manque de place',
  'The disk at {place} will soon be full': 'Le disque de {place} sera bientôt plein',
  'The disk at {place} is read-only': 'Le disque de {place} est en lecture seule',
  'The disk {name} is full': 'Le disque {name} est plein',
  'The disk {name} is running out of space': 'Le disque {name} manque de place',
  'The disk {name} will soon be full': 'Le disque {name} sera bientôt plein',
  'The disk {name} is read-only': 'Le disque {name} est en lecture seule',
  "Docker's disk is full": 'Le disque de Docker est plein',
  "Docker's disk is running out of space": 'Le disque de Docker manque de place',
  "The disk with Hearth's data is read-only": 'Le disque des données de Hearth est en lecture seule',
  "The system's disk is read-only": 'Le disque du système est en lecture seule',
  'A drive is about to fail': 'Un disque va bientôt tomber en panne',
  'A drive has refused to write': 'Un disque n’a pas pu écrire',
  'A drive shows signs of damage': 'Un disque montre des signes de dommage',
  'A damaged drive has disappeared': 'Un disque endommagé a disparu',
  'A pool has lost a disk': 'Un groupe de disques a perdu un disque',
  'The machine is short of memory': 'Le serveur manque de mémoire',
  'The clock is wrong': 'L’horloge n’est pas à l’heure',
  'The clock is not set automatically': 'L’horloge n’est pas réglée automatiquement',
  'The machine has no network': 'Le serveur n’a pas de réseau',
  "The server's certificate cannot be used": 'Le certificat du serveur est inutilisable',
  "The server's certificate needs renewing": 'Le certificat du serveur doit être renouvelé',
  "Other accounts can read the server's keys": 'D’autres comptes peuvent lire les clés du serveur',
  'No admin can sign in': 'Aucun admin ne peut se connecter',
  "A member's setting needs your review": 'Un réglage d’un membre doit être vérifié',
  'Hearth cannot copy its store': 'Hearth ne peut pas copier ses propres données',
  'The folder of manifests has errors': 'Le dossier des fichiers de configuration contient des erreurs',
  'Hearth waits for a decision': 'Hearth attend une décision',
  'The machine cannot be checked': 'Le serveur ne peut pas être vérifié',
  'The firewall keeps other devices out': 'Le pare-feu bloque les autres appareils',
  'Hearth could not update itself': 'Hearth n’a pas pu se mettre à jour',
  'Hearth cannot look for updates': 'Hearth ne peut pas chercher de mises à jour',
  'A new version of Hearth is available': 'Une nouvelle version de Hearth est disponible',
  'Security updates are available': 'Des mises à jour de sécurité sont disponibles',
  'The machine needs a restart': 'Le serveur doit redémarrer',
  // The most common titles of solved issues.
  '{name} has too little memory': '{name} manque de mémoire',
  '{name} keeps crashing': '{name} plante sans cesse',
  '{name} does not work': '{name} ne fonctionne pas',
  '{name} needs you': '{name} a besoin de vous',
  '{name} has a problem': '{name} a un problème',
  '{name} waits for an approval': '{name} attend une approbation',
  'The update of {name} has failed and was undone': 'La mise à jour de {name} a échoué et a été annulée',
  'The backup to {name} has failed': 'La sauvegarde vers {name} a échoué',
  'The backup to {name} is overdue': 'La sauvegarde vers {name} est en retard',
  'Backups cannot reach {name}': 'Les sauvegardes n’atteignent pas {name}',
  'The disk {name} is missing': 'Le disque {name} est absent',
  'The disk is full': 'Le disque est plein',
  'The disk is running out of space': 'Le disque manque de place',
  'No backup has it': 'Aucune sauvegarde ne le contient',
  'a backup that was shown cannot be read any more, so nothing was restored; begin again':
    'une sauvegarde affichée n’est plus lisible, donc rien n’a été restauré ; recommencez',
  'The machine {name} does not answer': 'La machine {name} ne répond pas',
  '{phrase} (on {name})': '{phrase} (sur {name})',
  'The target {name} may have newer backups, but cannot be read: {cause}':
    'L’emplacement {name} a peut-être des sauvegardes plus récentes, mais il est illisible : {cause}',
  'A removed app of this name has left its data on the machine {name}. Choose that one to continue with it.':
    'Une appli retirée de ce nom a laissé ses données sur la machine {name}. Choisissez-la pour les retrouver.',
  'remote access is off; an admin must turn it on first':
    'L’accès à distance est désactivé ; un admin doit d’abord l’activer',
  'Waiting for the machine {name}, which does not answer': 'Hearth attend la machine {name}, qui ne répond pas',
  'Waiting to clean up on the machine {name}, which does not answer. If it is lost, run {command}':
    'Hearth attend de pouvoir nettoyer la machine {name}, qui ne répond pas. Si elle est perdue, exécutez {command}',
  'The machine {name} still has the original of {item}. Only a recovery to that machine uses it, if it is complete and newer than the backup':
    'La machine {name} a encore l’original de {item}. Seule une restauration sur cette machine l’utilise, s’il est complet et plus récent que la sauvegarde',
  'Waiting for another move': 'Hearth attend la fin d’un autre déplacement',
  'The machine {name} stopped answering': 'La machine {name} ne répond plus',
  'It did not start on {name}: {cause}': 'Elle n’a pas démarré sur {name} : {cause}',
  'The device {path} is not on {name}; plug it in there, or remove it from the app':
    'L’appareil {path} n’est pas sur {name} ; branchez-le là-bas, ou retirez-le de l’appli',
  'The machine {name} has no room for another {size} and a reserve; free some space, or choose another disk':
    'La machine {name} n’a pas la place pour {size} de plus et une réserve ; libérez de l’espace, ou choisissez un autre disque',
  'Docker does not answer': 'Docker ne répond pas',
  'Apps cannot be opened': 'Les applis ne peuvent pas être ouvertes',
  'Repairs are paused': 'Les réparations sont en pause',
};
