/** The texts of the visitor's page. The page uses the first of these languages that the browser prefers. */

const en = {
  tryAgain: 'Retry',
  needsPassword: 'This link is password protected',
  askSender: 'Ask the sender if you don’t have the password.',
  password: 'Password',
  open: 'Open',
  wrongPassword: 'Incorrect password.',
  tooManyPasswords: 'Too many failed attempts. Try again in 5 minutes.',
  /** @type {(name: string) => string} */
  sent: (name) => `${name} shared this with you.`,
  /** @type {(date: string) => string} */
  until: (date) => `This link expires on ${date}.`,
  download: 'Download',
  downloadAll: 'Download all (ZIP)',
  folder: 'Folder',
  up: 'Back',
  more: 'Show more',
  empty: 'This folder is empty.',
  noPreview: 'No preview is available. Download the file to view it.',
  cannotPlay: 'Your browser can’t play this video. Choose Download and open it in a video player.',
  previous: 'Previous',
  next: 'Next',
  close: 'Close',
  /** @type {(name: string, size: string) => string} */
  asks: (name, size) =>
    `${name} invited you to upload files (${size} limit in total). Other visitors can’t see your uploads.`,
  choose: 'Choose files',
  /** @type {(count: number, total: number) => string} */
  sentCount: (count, total) => `${count} of ${total} uploaded.`,
  keepOpen: 'Keep this page open.',
  arrived: 'Uploaded',
  reconnecting: 'Connection lost. The upload will resume automatically.',
  refusals: {
    LinkExpired: ['This link has expired', 'Ask the sender for a new link.'],
    LinkDisabled: [
      'This link is disabled',
      'The server was restored from a backup. Ask the sender to re-enable the link.',
    ],
    LinkSuspended: ['This link is suspended', 'Contact the sender, or try again later.'],
    LinkRevoked: ['This link was revoked', 'Ask the sender for a new link.'],
    LinkIncomplete: ['This link is incomplete', 'Copy the entire URL, including the part after the #.'],
    NotFound: ['This file or folder was moved or deleted', 'Ask the sender for a new link.'],
    Unauthorized: ['Your session has expired', 'Make sure that cookies are allowed, and reload this page.'],
    Other: ['This link is temporarily unavailable', 'Check your connection, or try again later.'],
  },
  uploadProblems: {
    LinkFull: 'This file exceeds the link’s upload limit. Ask the sender for a new link.',
    DiskFull: 'The server doesn’t have enough free space for this file. Let the sender know.',
    InvalidName: 'This filename isn’t allowed. Rename the file and upload it again.',
    Other: 'The upload failed. Retry to resume where it stopped.',
  },
};

/** @type {typeof en} */
const de = {
  tryAgain: 'Erneut versuchen',
  needsPassword: 'Dieser Link ist passwortgeschützt',
  askSender: 'Frag den Absender, falls du das Passwort nicht hast.',
  password: 'Passwort',
  open: 'Öffnen',
  wrongPassword: 'Falsches Passwort.',
  tooManyPasswords: 'Zu viele Fehlversuche. Versuche es in 5 Minuten erneut.',
  sent: (name) => `${name} hat diesen Inhalt mit dir geteilt.`,
  until: (date) => `Dieser Link läuft am ${date} ab.`,
  download: 'Herunterladen',
  downloadAll: 'Alles herunterladen (ZIP)',
  folder: 'Ordner',
  up: 'Zurück',
  more: 'Mehr anzeigen',
  empty: 'Dieser Ordner ist leer.',
  noPreview: 'Keine Vorschau verfügbar. Lade die Datei herunter, um sie anzusehen.',
  cannotPlay: 'Dein Browser kann dieses Video nicht abspielen. Wähle „Herunterladen“ und öffne es in einem Videoplayer.',
  previous: 'Vorheriges',
  next: 'Nächstes',
  close: 'Schließen',
  asks: (name, size) =>
    `${name} lädt dich ein, Dateien hochzuladen (insgesamt bis zu ${size}). Andere Besucher sehen deine Uploads nicht.`,
  choose: 'Dateien auswählen',
  sentCount: (count, total) => `${count} von ${total} hochgeladen.`,
  keepOpen: 'Lass diese Seite geöffnet.',
  arrived: 'Hochgeladen',
  reconnecting: 'Verbindung unterbrochen. Der Upload wird automatisch fortgesetzt.',
  refusals: {
    LinkExpired: ['Dieser Link ist abgelaufen', 'Bitte um einen neuen Link.'],
    LinkDisabled: [
      'Dieser Link ist deaktiviert',
      'Der Server wurde aus einem Backup wiederhergestellt. Bitte den Absender, den Link wieder zu aktivieren.',
    ],
    LinkSuspended: ['Dieser Link ist vorübergehend gesperrt', 'Wende dich an den Absender oder versuche es später.'],
    LinkRevoked: ['Dieser Link wurde widerrufen', 'Bitte um einen neuen Link.'],
    LinkIncomplete: ['Dieser Link ist unvollständig', 'Kopiere die vollständige URL, auch den Teil nach dem #.'],
    NotFound: ['Die Datei oder der Ordner wurde verschoben oder gelöscht', 'Bitte um einen neuen Link.'],
    Unauthorized: ['Deine Sitzung ist abgelaufen', 'Erlaube Cookies und lade die Seite neu.'],
    Other: ['Dieser Link ist vorübergehend nicht verfügbar', 'Prüfe deine Verbindung oder versuche es später erneut.'],
  },
  uploadProblems: {
    LinkFull: 'Diese Datei überschreitet das Upload-Limit des Links. Bitte um einen neuen Link.',
    DiskFull: 'Auf dem Server ist nicht genug Speicherplatz für diese Datei frei. Gib dem Absender Bescheid.',
    InvalidName: 'Dieser Dateiname ist nicht erlaubt. Benenne die Datei um und lade sie erneut hoch.',
    Other: 'Der Upload ist fehlgeschlagen. Ein neuer Versuch setzt ihn fort.',
  },
};

/** @type {typeof en} */
const es = {
  tryAgain: 'Reintentar',
  needsPassword: 'Este enlace está protegido con contraseña',
  askSender: 'Si no tienes la contraseña, pídesela al remitente.',
  password: 'Contraseña',
  open: 'Abrir',
  wrongPassword: 'Contraseña incorrecta.',
  tooManyPasswords: 'Demasiados intentos fallidos. Inténtalo de nuevo en 5 minutos.',
  sent: (name) => `${name} ha compartido esto contigo.`,
  until: (date) => `Este enlace caduca el ${date}.`,
  download: 'Descargar',
  downloadAll: 'Descargar todo (ZIP)',
  folder: 'Carpeta',
  up: 'Volver',
  more: 'Mostrar más',
  empty: 'Esta carpeta está vacía.',
  noPreview: 'No hay vista previa. Descarga el archivo para verlo.',
  cannotPlay: 'Tu navegador no puede reproducir este vídeo. Elige «Descargar» y ábrelo en un reproductor de vídeo.',
  previous: 'Anterior',
  next: 'Siguiente',
  close: 'Cerrar',
  asks: (name, size) =>
    `${name} te invita a subir archivos (hasta ${size} en total). Los demás visitantes no pueden ver lo que subas.`,
  choose: 'Elegir archivos',
  sentCount: (count, total) => `Subidos: ${count} de ${total}.`,
  keepOpen: 'Mantén esta página abierta.',
  arrived: 'Subido',
  reconnecting: 'Se perdió la conexión. La subida se reanudará automáticamente.',
  refusals: {
    LinkExpired: ['Este enlace ha caducado', 'Pide un enlace nuevo a quien te lo envió.'],
    LinkDisabled: [
      'Este enlace está desactivado',
      'El servidor se restauró desde una copia de seguridad. Pide a quien te lo envió que lo reactive.',
    ],
    LinkSuspended: ['Este enlace está suspendido', 'Contacta con quien te lo envió o inténtalo más tarde.'],
    LinkRevoked: ['Este enlace se ha revocado', 'Pide un enlace nuevo a quien te lo envió.'],
    LinkIncomplete: ['Este enlace está incompleto', 'Copia la URL completa, incluida la parte que sigue a #.'],
    NotFound: ['El archivo o la carpeta se ha movido o eliminado', 'Pide un enlace nuevo a quien te lo envió.'],
    Unauthorized: ['Tu sesión ha caducado', 'Permite las cookies y recarga esta página.'],
    Other: ['Este enlace no está disponible temporalmente', 'Comprueba tu conexión o inténtalo más tarde.'],
  },
  uploadProblems: {
    LinkFull: 'Este archivo supera el límite de subida del enlace. Pide un enlace nuevo.',
    DiskFull: 'El servidor no tiene suficiente espacio libre para este archivo. Avisa a quien te envió el enlace.',
    InvalidName: 'Este nombre de archivo no está permitido. Cámbialo y vuelve a subir el archivo.',
    Other: 'La subida ha fallado. Reinténtalo para reanudarla.',
  },
};

/** @type {typeof en} */
const fr = {
  tryAgain: 'Réessayer',
  needsPassword: 'Ce lien est protégé par un mot de passe',
  askSender: 'Si vous n’avez pas le mot de passe, demandez-le à l’expéditeur.',
  password: 'Mot de passe',
  open: 'Ouvrir',
  wrongPassword: 'Mot de passe incorrect.',
  tooManyPasswords: 'Trop de tentatives infructueuses. Réessayez dans 5 minutes.',
  sent: (name) => `${name} a partagé ce contenu avec vous.`,
  until: (date) => `Ce lien expire le ${date}.`,
  download: 'Télécharger',
  downloadAll: 'Tout télécharger (ZIP)',
  folder: 'Dossier',
  up: 'Retour',
  more: 'Afficher plus',
  empty: 'Ce dossier est vide.',
  noPreview: 'Aucun aperçu disponible. Téléchargez le fichier pour l’afficher.',
  cannotPlay: 'Votre navigateur ne peut pas lire cette vidéo. Choisissez « Télécharger » et ouvrez-la dans un lecteur vidéo.',
  previous: 'Précédent',
  next: 'Suivant',
  close: 'Fermer',
  asks: (name, size) =>
    `${name} vous invite à déposer des fichiers (${size} au total). Les autres visiteurs ne voient pas vos fichiers.`,
  choose: 'Choisir des fichiers',
  sentCount: (count, total) => `Envoyés : ${count} sur ${total}.`,
  keepOpen: 'Gardez cette page ouverte.',
  arrived: 'Envoyé',
  reconnecting: 'Connexion perdue. L’envoi reprendra automatiquement.',
  refusals: {
    LinkExpired: ['Ce lien a expiré', 'Demandez un nouveau lien à l’expéditeur.'],
    LinkDisabled: [
      'Ce lien est désactivé',
      'Le serveur a été restauré depuis une sauvegarde. Demandez à l’expéditeur de réactiver le lien.',
    ],
    LinkSuspended: ['Ce lien est suspendu', 'Contactez l’expéditeur ou réessayez plus tard.'],
    LinkRevoked: ['Ce lien a été révoqué', 'Demandez un nouveau lien à l’expéditeur.'],
    LinkIncomplete: ['Ce lien est incomplet', 'Copiez l’URL complète, y compris la partie après le #.'],
    NotFound: ['Ce fichier ou dossier a été déplacé ou supprimé', 'Demandez un nouveau lien à l’expéditeur.'],
    Unauthorized: ['Votre session a expiré', 'Autorisez les cookies et rechargez cette page.'],
    Other: ['Ce lien est temporairement indisponible', 'Vérifiez votre connexion ou réessayez plus tard.'],
  },
  uploadProblems: {
    LinkFull: 'Ce fichier dépasse la limite de dépôt du lien. Demandez un nouveau lien.',
    DiskFull: 'Le serveur n’a pas assez d’espace libre pour ce fichier. Prévenez l’expéditeur.',
    InvalidName: 'Ce nom de fichier n’est pas autorisé. Renommez le fichier et envoyez-le à nouveau.',
    Other: 'L’envoi a échoué. Réessayez pour le reprendre.',
  },
};

const all = { en, de, es, fr };
/** The browser's own tag, such as `de-AT`, which also formats dates and sizes. */
export const language = navigator.languages.find((tag) => Object.hasOwn(all, tag.split('-')[0])) ?? 'en';
export const t = all[language.split('-')[0]];
