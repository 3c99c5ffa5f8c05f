import type { Translation } from '../translation';

export const support: Translation['support'] = {
  title: 'Paquete de soporte',
  summary: 'Muestra tu hogar a quien te ayuda, o mira el suyo.',
  sentence: 'Recibe ayuda sin dejar entrar a nadie.',
  lead: 'Un paquete de soporte es un archivo que muestra cómo está tu hogar. Hearth no lo envía a ninguna parte: lo compartes tú.',
  facts: [
    {
      label: 'Incluye',
      text: 'Los ajustes y el estado de todas las apps, quién cambió qué, las comprobaciones y las últimas 300 líneas de cada registro.',
    },
    {
      label: 'No incluye',
      text: 'Contraseñas, claves ni tokens, tampoco donde un registro los repite. Tampoco tus fotos, tus documentos ni los demás datos de las apps.',
    },
    {
      label: 'Se puede leer',
      text: 'Nombres, direcciones y todo lo demás que las apps escriben en sus registros. Abre el archivo más abajo para ver lo que verán otros.',
    },
  ],
  download: 'Descargar un paquete de soporte',
  preparing: 'Preparando el archivo',
  downloadFailed: 'El archivo no se descargó',
  look: 'Mirar un paquete',
  open: 'Abrir un paquete de soporte',
  openText:
    'Estas páginas mostrarán ese hogar tal como estaba, solo en esta pestaña. El archivo se queda en tu navegador.',
  openFailed: 'El paquete no se abrió',
  strip: (host, person, time) =>
    `Paquete de soporte de ${host || 'otro hogar'}, creado por ${person || 'su administrador'} el ${time}. Solo lectura.`,
  close: 'Cerrar el paquete',
  reader: 'Soporte',
  readOnly: 'Un paquete de soporte no se puede cambiar',
  noStore: 'Cierra el paquete para añadir apps a tu propio hogar.',
  notContained: 'El paquete de soporte no contiene esto.',
  opened: 'Estás viendo un paquete de soporte.',
  openedLead: (version) => `Viene de Hearth ${version}. Los tiempos se cuentan hacia atrás desde que se creó.`,
  missing: 'No se pudo recopilar',
  problems: {
    noBundle:
      'Este archivo no es un paquete de soporte. El nombre de un paquete empieza por hearth-support y termina en .tar.',
    isBackup:
      'Este archivo es una copia de seguridad y contiene todas las contraseñas. No lo compartas; usa un paquete de soporte.',
    otherFormat: 'Viene de otra versión de Hearth. Léelo con «hearth support open» de esa versión.',
    incomplete: 'El archivo está incompleto. Vuelve a pedirlo.',
    tooLarge: (limit) => `El archivo ocupa más de ${limit}. Léelo con «hearth support open».`,
    replaced: 'Este navegador ya no tiene el archivo. Cierra el paquete y vuelve a abrirlo.',
  },
};

export const ownBackup: Translation['ownBackup'] = {
  title: 'Copia de seguridad de Hearth',
  summary: 'Un archivo con todos los ajustes, pero sin los datos de las apps.',
  sentence: 'Esta copia solo contiene los ajustes de Hearth.',
  lead: 'Para proteger fotos, archivos y todo lo demás, usa la página Copias de seguridad. Esas copias también incluyen los ajustes.',
  facts: [
    {
      label: 'Incluye',
      text: 'Todos los ajustes, certificados y contraseñas de las apps, sin cifrar. Guárdala tan bien como una llave.',
    },
    {
      label: 'No incluye',
      text: 'Las contraseñas de las personas, ni las fotos, los documentos y los demás datos de las apps.',
    },
  ],
  download: 'Descargar una copia',
  copies: 'Copias de reserva en el servidor',
  copiesText: 'Hearth las hace por su cuenta. Sirven si cometes un error, pero no si falla el disco.',
  noCopies: 'Aún no hay ninguna copia',
  columns: { made: 'Creada', size: 'Tamaño', file: 'Archivo' },
  restore: 'Cómo restaurar una',
  restoreText: 'Hacen falta unos comandos en el servidor. Los ajustes actuales se guardan aparte y no se elimina nada.',
  restoreLink: 'Abrir los pasos en el manual',
};

export const tokens: Translation['tokens'] = {
  title: 'Tokens',
  summary: 'Permite que un script o la línea de comandos usen Hearth.',
  sentence: 'Con un token, un programa puede usar Hearth.',
  lead: 'Dale a cada programa o dispositivo el suyo, para poder revocar solo ese. Los tokens que crees dejan de valer junto con tu cuenta.',
  sessions: 'Ver dónde tienes la sesión abierta',
  empty: 'Aún no hay tokens',
  create: 'Nuevo token',
  name: 'Nombre',
  nameHint: 'Qué lo va a usar, por ejemplo mi-portatil. Minúsculas, números y guiones.',
  nameTaken: 'Otro token tiene este nombre. Elige uno distinto.',
  role: 'Puede',
  roles: { Viewer: 'Solo mirar', Member: 'Gestionar apps', Admin: 'Hacer todo' },
  namespaces: 'En estos espacios de nombres',
  namespacesHint:
    'Las apps compartidas están en household. Si son varios, sepáralos con comas, o escribe * para todos.',
  everywhere: 'todos los espacios de nombres',
  lifetime: 'Válido durante',
  lifetimes: { '30': '30 días', '365': 'Un año', '': 'Sin límite' },
  ends: 'Caduca',
  ended: 'Caducado',
  lastUsed: 'Último uso',
  never: 'Nunca',
  action: 'Crear el token',
  createFailed: 'El token no se creó',
  created: (name) => `Copia ahora el token ${name}`,
  shownOnce: 'Hearth no puede volver a mostrarlo. Si lo pierdes, revócalo y crea uno nuevo.',
  saved: 'Ya lo guardé',
  revoke: 'Revocar',
  revokeTitle: (name) => `¿Revocar ${name}?`,
  revokeText: 'Lo que lo use pierde el acceso de inmediato. Lo que haya configurado se conserva. No se puede deshacer.',
  revokeAction: (name) => `Revocar ${name}`,
};
