/** The texts of the visitor's page. It speaks the first of these languages that the browser prefers. */

const en = {
  tryAgain: 'Try again',
  needsPassword: 'This link has a password',
  askSender: 'The person who sent you the link knows it.',
  password: 'Password',
  open: 'Open',
  wrongPassword: 'That is not the password.',
  tooManyPasswords: 'There were too many wrong passwords. Try again in five minutes.',
  /** @type {(name: string) => string} */
  sent: (name) => `${name} has sent you this.`,
  /** @type {(date: string) => string} */
  until: (date) => `The link works until ${date}.`,
  download: 'Download',
  downloadAll: 'Download all (zip)',
  folder: 'Folder',
  up: 'Back',
  more: 'Show more',
  empty: 'This folder is empty.',
  noPreview: 'This picture cannot be shown here. Download it instead.',
  previous: 'Previous',
  next: 'Next',
  close: 'Close',
  /** @type {(name: string, size: string) => string} */
  asks: (name, size) =>
    `${name} asks you for files, up to ${size} in all. Other visitors do not see them through this link.`,
  choose: 'Choose files',
  /** @type {(count: number, total: number) => string} */
  sentCount: (count, total) => `Sent ${count} of ${total}.`,
  keepOpen: 'Keep this page open.',
  arrived: 'Arrived',
  refusals: {
    LinkExpired: ['This link has expired', 'Ask the sender for a new link.'],
    LinkDisabled: [
      'This link is disabled',
      'The server was restored from a backup. Ask the sender to re-enable the link.',
    ],
    LinkRevoked: ['This link was revoked', 'Ask the sender for a new link.'],
    LinkIncomplete: ['This link is incomplete', 'Copy the whole address, including what follows the #.'],
    NotFound: ['This was moved or deleted', 'Ask the sender for a new link.'],
    Unauthorized: ['Open the link again', 'Reload this page, and allow it to set a cookie.'],
    Other: ['This is not available at the moment', 'Check your connection, or try again later.'],
  },
  uploadProblems: {
    LinkFull: 'The link has no room for this file. Ask the sender for a new one.',
    DiskFull: 'The server has no room for this file. Tell the sender.',
    InvalidName: 'The file cannot be stored under this name. Give it a short, plain one.',
    Other: 'The file has not arrived.',
  },
};

/** @type {typeof en} */
const de = {
  tryAgain: 'Noch einmal versuchen',
  needsPassword: 'Dieser Link hat ein Passwort',
  askSender: 'Die Person, die dir den Link geschickt hat, kennt es.',
  password: 'Passwort',
  open: 'Öffnen',
  wrongPassword: 'Das ist nicht das Passwort.',
  tooManyPasswords: 'Es gab zu viele falsche Passwörter. Versuche es in fünf Minuten wieder.',
  sent: (name) => `${name} hat dir das geschickt.`,
  until: (date) => `Der Link gilt bis zum ${date}.`,
  download: 'Herunterladen',
  downloadAll: 'Alles herunterladen (ZIP)',
  folder: 'Ordner',
  up: 'Zurück',
  more: 'Mehr anzeigen',
  empty: 'Dieser Ordner ist leer.',
  noPreview: 'Dieses Bild lässt sich hier nicht anzeigen. Lade es herunter.',
  previous: 'Vorheriges',
  next: 'Nächstes',
  close: 'Schließen',
  asks: (name, size) =>
    `${name} bittet dich um Dateien, insgesamt bis zu ${size}. Andere sehen sie über diesen Link nicht.`,
  choose: 'Dateien auswählen',
  sentCount: (count, total) => `${count} von ${total} gesendet.`,
  keepOpen: 'Lass diese Seite geöffnet.',
  arrived: 'Angekommen',
  refusals: {
    LinkExpired: ['Dieser Link ist abgelaufen', 'Bitte um einen neuen Link.'],
    LinkDisabled: [
      'Dieser Link ist deaktiviert',
      'Der Server wurde aus einer Sicherung wiederhergestellt. Bitte die Person, die den Link geschickt hat, ihn wieder zu aktivieren.',
    ],
    LinkRevoked: ['Dieser Link wurde widerrufen', 'Bitte um einen neuen Link.'],
    LinkIncomplete: ['Dieser Link ist unvollständig', 'Kopiere die ganze Adresse, auch den Teil nach dem #.'],
    NotFound: ['Das wurde verschoben oder gelöscht', 'Bitte um einen neuen Link.'],
    Unauthorized: ['Öffne den Link noch einmal', 'Lade diese Seite neu und erlaube ihr, ein Cookie zu setzen.'],
    Other: ['Das ist gerade nicht verfügbar', 'Prüfe deine Verbindung oder versuche es später wieder.'],
  },
  uploadProblems: {
    LinkFull: 'Für diese Datei hat der Link keinen Platz. Bitte um einen neuen.',
    DiskFull: 'Der Server hat keinen Platz für diese Datei. Sag der Person Bescheid, die den Link geschickt hat.',
    InvalidName: 'Die Datei lässt sich unter diesem Namen nicht speichern. Gib ihr einen kurzen, einfachen.',
    Other: 'Die Datei ist nicht angekommen.',
  },
};

/** @type {typeof en} */
const es = {
  tryAgain: 'Intentar de nuevo',
  needsPassword: 'Este enlace tiene contraseña',
  askSender: 'La persona que te envió el enlace la conoce.',
  password: 'Contraseña',
  open: 'Abrir',
  wrongPassword: 'Esa no es la contraseña.',
  tooManyPasswords: 'Hubo demasiadas contraseñas incorrectas. Inténtalo de nuevo en cinco minutos.',
  sent: (name) => `${name} te ha enviado esto.`,
  until: (date) => `El enlace funciona hasta el ${date}.`,
  download: 'Descargar',
  downloadAll: 'Descargar todo (zip)',
  folder: 'Carpeta',
  up: 'Volver',
  more: 'Mostrar más',
  empty: 'Esta carpeta está vacía.',
  noPreview: 'Esta imagen no se puede mostrar aquí. Descárgala.',
  previous: 'Anterior',
  next: 'Siguiente',
  close: 'Cerrar',
  asks: (name, size) =>
    `${name} te pide archivos, hasta ${size} en total. Otros visitantes no los ven con este enlace.`,
  choose: 'Elegir archivos',
  sentCount: (count, total) => `Enviados: ${count} de ${total}.`,
  keepOpen: 'Mantén esta página abierta.',
  arrived: 'Recibido',
  refusals: {
    LinkExpired: ['Este enlace ha caducado', 'Pide un enlace nuevo a quien te lo envió.'],
    LinkDisabled: [
      'Este enlace está desactivado',
      'El servidor se restauró desde una copia de seguridad. Pide a quien te lo envió que lo reactive.',
    ],
    LinkRevoked: ['Este enlace se ha revocado', 'Pide un enlace nuevo a quien te lo envió.'],
    LinkIncomplete: ['Este enlace está incompleto', 'Copia la dirección entera, incluido lo que sigue a #.'],
    NotFound: ['Esto se ha movido o eliminado', 'Pide un enlace nuevo a quien te lo envió.'],
    Unauthorized: ['Abre el enlace de nuevo', 'Recarga esta página y permítele guardar una cookie.'],
    Other: ['Esto no está disponible ahora', 'Comprueba tu conexión o inténtalo más tarde.'],
  },
  uploadProblems: {
    LinkFull: 'El enlace no tiene espacio para este archivo. Pide uno nuevo.',
    DiskFull: 'El servidor no tiene espacio para este archivo. Avisa a quien te envió el enlace.',
    InvalidName: 'El archivo no se puede guardar con este nombre. Ponle uno corto y sencillo.',
    Other: 'El archivo no ha llegado.',
  },
};

/** @type {typeof en} */
const fr = {
  tryAgain: 'Réessayer',
  needsPassword: 'Ce lien a un mot de passe',
  askSender: 'La personne qui vous a envoyé le lien le connaît.',
  password: 'Mot de passe',
  open: 'Ouvrir',
  wrongPassword: 'Ce n’est pas le bon mot de passe.',
  tooManyPasswords: 'Il y a eu trop de mots de passe erronés. Réessayez dans cinq minutes.',
  sent: (name) => `${name} vous a envoyé ceci.`,
  until: (date) => `Le lien fonctionne jusqu’au ${date}.`,
  download: 'Télécharger',
  downloadAll: 'Tout télécharger (zip)',
  folder: 'Dossier',
  up: 'Retour',
  more: 'Afficher plus',
  empty: 'Ce dossier est vide.',
  noPreview: 'Cette image ne peut pas être affichée ici. Téléchargez-la.',
  previous: 'Précédent',
  next: 'Suivant',
  close: 'Fermer',
  asks: (name, size) =>
    `${name} vous demande des fichiers, jusqu’à ${size} en tout. Les autres visiteurs ne les voient pas par ce lien.`,
  choose: 'Choisir des fichiers',
  sentCount: (count, total) => `Envoyés : ${count} sur ${total}.`,
  keepOpen: 'Gardez cette page ouverte.',
  arrived: 'Reçu',
  refusals: {
    LinkExpired: ['Ce lien a expiré', 'Demandez un nouveau lien à l’expéditeur.'],
    LinkDisabled: [
      'Ce lien est désactivé',
      'Le serveur a été restauré depuis une sauvegarde. Demandez à l’expéditeur de réactiver le lien.',
    ],
    LinkRevoked: ['Ce lien a été révoqué', 'Demandez un nouveau lien à l’expéditeur.'],
    LinkIncomplete: ['Ce lien est incomplet', 'Copiez l’adresse entière, y compris ce qui suit le #.'],
    NotFound: ['Ceci a été déplacé ou supprimé', 'Demandez un nouveau lien à l’expéditeur.'],
    Unauthorized: ['Rouvrez le lien', 'Rechargez cette page et autorisez-la à déposer un cookie.'],
    Other: ['Ceci n’est pas disponible pour le moment', 'Vérifiez votre connexion ou réessayez plus tard.'],
  },
  uploadProblems: {
    LinkFull: 'Le lien n’a pas de place pour ce fichier. Demandez-en un nouveau.',
    DiskFull: 'Le serveur n’a pas de place pour ce fichier. Prévenez l’expéditeur.',
    InvalidName: 'Le fichier ne peut pas être enregistré sous ce nom. Donnez-lui un nom court et simple.',
    Other: 'Le fichier n’est pas arrivé.',
  },
};

const all = { en, de, es, fr };
/** The browser's own tag, such as `de-AT`, which also formats dates and sizes. */
export const language = navigator.languages.find((tag) => Object.hasOwn(all, tag.split('-')[0])) ?? 'en';
export const t = all[language.split('-')[0]];
