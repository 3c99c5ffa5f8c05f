import type { Translation } from '../translation';

const PASTE = 'Escribe esta dirección:';

export const shares: Translation['shares'] = {
  names: { media: 'Multimedia', photos: 'Fotos', documents: 'Documentos' },
  descriptions: {
    media: 'Películas, series, música y descargas',
    photos: 'Fotos y vídeos caseros',
    documents: 'Documentos y escaneos',
    own: 'Archivos personales',
  },
  title: 'Carpetas compartidas',
  sentence: (count) =>
    count === 0
      ? 'Aún no hay ninguna carpeta compartida.'
      : `Hay ${count === 1 ? '1 carpeta' : `${count} carpetas`} en tu red.`,
  lead: 'Elige una carpeta para ver cómo abrirla en un equipo o un teléfono.',
  hosted: {
    sentence: 'Estas carpetas son para tus apps.',
    lead: 'Un servidor alquilado no las comparte en una red. Abre sus archivos desde una app.',
  },
  columns: { folder: 'Carpeta', people: 'Personas', connected: 'Conectados', state: 'Estado' },
  filesOf: (person) => `Archivos de ${person}`,
  partOf: (folder) => `Una parte de ${folder}`,
  states: {
    shared: 'Compartida',
    private: 'Privada',
    unshared: 'Sin compartir',
    busy: 'Actualizando',
    missing: 'Esperando su disco',
    unavailable: 'No disponible ahora',
  },
  usedBy: (count, folder) =>
    count === 0
      ? `Elige quién puede abrir ${folder}.`
      : `${count === 1 ? '1 persona puede' : `${count} personas pueden`} abrir ${folder}.`,
  sharedWithYou: (folder) => `Puedes abrir ${folder}.`,
  youMay: { none: '', read: 'Puedes leer', write: 'Puedes leer y cambiar' },
  who: 'Quién puede leerla y cambiarla',
  may: (person) => `${person} puede`,
  rights: { none: 'Nada', read: 'Leer', write: 'Cambiar' },
  rightsHint:
    'Quitar un permiso tiene efecto inmediato. Para usar uno nuevo, el dispositivo tiene que volver a conectarse.',
  connectedFrom: (devices) => `Con conexión ahora desde ${devices}`,
  notConnected: 'Sin conexión',
  cannotConnect: {
    disabled: 'No puede conectarse: esta cuenta está desactivada',
    notAllowed: 'No puede conectarse: esta persona tiene desactivadas las carpetas compartidas',
    noPassword: 'Aún no tiene contraseña',
    needsSignIn: 'Podrá conectarse cuando vuelva a iniciar sesión aquí con su contraseña',
  },
  noPeople: 'Nadie tiene cuenta todavía. Cada persona abre las carpetas con su nombre y su contraseña.',
  addPerson: 'Invitar a una persona',
  changeFailed: 'El cambio no se guardó',
  recycleBin: 'Guardar los archivos eliminados en una papelera',
  recycleBinHint:
    'Los archivos eliminados desde un equipo o un teléfono se quedan en «#recycle» 30 días, o hasta que el disco esté casi lleno. Los ve cualquiera que pueda leer esta carpeta.',
  timeMachine: 'Permitir copias de seguridad de Mac con Time Machine',
  timeMachineHint: 'Mejor en una carpeta aparte.',
  timeMachineSize: 'Límite de tamaño para Time Machine, en GB',
  timeMachineSizeHint:
    'Hearth propone la mitad del espacio libre. Al llegar al límite, los Mac borran sus copias más antiguas. Déjalo vacío para que puedan llenar el disco.',
  saveTimeMachineSize: 'Guardar el límite',
  apps: 'Apps que la usan',
  noApps: 'Ninguna app la usa. Las apps piden una carpeta al instalarse.',
  appMay: { Read: (folder) => `Lee ${folder}`, Write: (folder) => `Lee y cambia ${folder}` },
  place: 'En el servidor',
  editFolder: 'Detalles de la carpeta',
  editShare: 'Detalles de cómo se comparte',
  connect: {
    title: 'Conectar un dispositivo',
    kind: 'Tipo de dispositivo',
    address: 'la dirección',
    first: 'Elige quién puede leerla o cambiarla. Después aparecerá aquí su dirección.',
    devices: {
      mac: { name: 'Mac', open: 'En el Finder, elige Ir y luego Conectarse al servidor.', enter: PASTE },
      windows: {
        name: 'Windows',
        open: 'En el Explorador de archivos, haz clic derecho en Este equipo y elige Conectar a unidad de red.',
        enter: 'Marca «Conectar con otras credenciales» y escribe esta carpeta:',
      },
      phone: {
        name: 'Teléfono',
        open: 'En un iPhone, abre Archivos, toca ⋯ y luego Conectarse a un servidor. En Android, añade una unidad de red SMB en un gestor de archivos.',
        enter: PASTE,
      },
      linux: { name: 'Linux', open: 'Abre tu gestor de archivos y presiona Ctrl+L.', enter: PASTE },
    },
    signIn: (name) => `Inicia sesión como «${name}» con la contraseña que usas aquí.`,
    signInOthers: 'Cada persona inicia sesión con su nombre y su contraseña de Hearth.',
    timeMachine:
      'Para las copias de seguridad, abre Time Machine en Ajustes del Sistema y añade esta carpeta como disco de copias.',
    byNumber: (address) => `Si el dispositivo no encuentra ese nombre, usa ${address}`,
  },
  create: {
    title: 'Añadir una carpeta',
    name: 'Nombre',
    nameHint: (name) => (name ? `Los dispositivos la ven como «${name}».` : 'Por ejemplo, Papeles de la familia.'),
    nameTaken: 'Otra carpeta tiene este nombre.',
    nameEmpty: 'Incluye una letra de la A a la Z o un número. Los dispositivos lo necesitan para la dirección.',
    adopt: 'Los archivos ya están en el servidor',
    path: 'Dónde están',
    pathHint: 'Por ejemplo, /mnt/disk/films. No se mueve nada y los archivos conservan sus propietarios.',
    action: 'Añadir',
    failed: 'La carpeta no se añadió',
  },
  someShared: (count, all) => `${count} de ${all} carpetas ${count === 1 ? 'está compartida' : 'están compartidas'}.`,
  remove: {
    start: 'Quitar esta carpeta',
    effect: 'Nadie podrá abrirla en la red, y dejará de tener copias de seguridad.',
    kept: (path) => `Sus archivos se quedan en el servidor, en ${path}.`,
    isUsed: 'Una app usa esta carpeta. Quítala primero de la configuración de esa app.',
    action: 'Quitar la carpeta',
    failed: 'No se quitó la carpeta',
  },
};
