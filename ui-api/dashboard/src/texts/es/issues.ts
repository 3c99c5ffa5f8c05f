import type { Translation } from '../translation';

export const issues: Translation['issues'] = {
  titled: (name, state) => `${name} ${state}`,
  others: (count) => `${count} más`,
  affects: (names) => `Afecta a ${names}.`,
  help: {
    title: 'Pedir ayuda',
    effect: '¿No sabes cómo seguir? Crea un informe para un foro o un paquete de soporte para alguien de confianza.',
  },
  began: 'Inicio:',
  exact: 'Mensaje completo',
  detail: 'Detalles técnicos',
  crashed: (times) => `Se ha detenido ${times} ${times === '1' ? 'vez' : 'veces'}.`,
  missingSecrets: (names) => `Necesita ${names} para iniciarse.`,
  unknownImage: (image) => `La imagen ${image} no existe.`,
  tooLittleMemory: (size) => `No bastó con ${size}.`,
  pausedUntil: (time) => `La pausa termina el ${time}.`,
  nextTry: (time) => `Próximo reintento automático a las ${time}.`,
  secretLabel: (name) => `Contraseña «${name}»`,
  makeSecret: 'Generar contraseña',
  solved: (title) => `Resuelto: ${title}`,
  finished: (title) => `Terminado: ${title}`,
  snooze: { week: 'Posponer una semana', forever: 'Ignorar hasta que empeore', wake: 'Volver a mostrar' },
  snoozedUntil: (time) => `Pospuesto hasta el ${time}.`,
  ignored: 'Se ignora hasta que empeore.',
  snoozeFailed: 'No se pudo guardar',
  blocks: (requests) => `Hasta que se resuelva, allí no se permite: ${requests}.`,
  blocked: { Apps: 'instalar y actualizar apps', Writes: 'crear carpetas', Users: 'añadir usuarios' },
  checks: {
    'app-schedule':
      'Abre la pestaña Tareas de la app y lee el registro de la última ejecución. Corrige la causa y elige Ejecutar ahora.',
    'app-update':
      'Abre la pestaña Actualizaciones de la app. Si una actualización sigue perdiendo su franja de actualización, cámbiala a una hora en la que el servidor esté encendido.',
    pruning:
      'Corrige la causa e inicia una copia de seguridad. Si el destino no permite borrar, márcalo como append-only.',
    'restore-test': 'Deja el servidor encendido y el destino conectado hasta que termine una prueba de restauración.',
    scrub: 'Deja el servidor encendido hasta que termine la comprobación.',
    'system-update':
      'Instala las actualizaciones ahora o cambia la franja de actualización a una hora en la que el servidor esté encendido y no haya copias en curso.',
    'update-check': 'Busca actualizaciones en Ajustes > Actualizaciones.',
    'new-version': 'Lee las novedades en los ajustes, en Actualizaciones, e instálala allí.',
    'own-update': 'Vuelve a intentarlo en los ajustes, en Actualizaciones, o espera a la siguiente versión.',
    'docker-update': 'Instálala en los ajustes, en Actualizaciones, cuando nadie use las aplicaciones.',
    'snap-docker': 'Haz una copia de los contenedores y volúmenes del snap de Docker y elimina el snap.',
    'security-updates': 'Instálalas en los ajustes, en Actualizaciones, o deja que Hearth lo haga por la noche.',
    'update-source': 'Comprueba la conexión a internet y busca actualizaciones en los ajustes.',
    restart: 'Reinícialo en los ajustes cuando nadie lo necesite.',
    'data-disk': 'Elimina de allí los archivos que nadie necesite, o muévelos a un disco más grande.',
    'disk-forecast': 'Mira en Uso qué app escribe tanto, o consigue un disco más grande.',
    'smb-block':
      'Si conoces el dispositivo, actualiza su contraseña guardada y desbloquéalo en las carpetas compartidas. Si no, quítalo de tu red.',
    'recycle-bin':
      'Libera espacio en ese disco. Si aún necesitas alguno de los archivos, restáuralo desde una copia de seguridad.',
    drive: 'Asegúrate de que hay copia de seguridad de todo y luego reemplaza el disco.',
    pool: 'Asegúrate de que hay copia de seguridad de todo y luego conecta o reemplaza el disco que falta.',
    memory: 'Mira en Uso qué apps necesitan más memoria y detén una.',
  },
  approval: {
    button: 'Aprobar',
    why: 'Esto afecta a todo el servidor, así que debes confirmar tu identidad.',
    password: 'Contraseña de aprobación',
    hint: 'Tu propia contraseña, si configuraste este servidor. Si no, pregunta a quien lo hizo.',
    failed: 'No se pudo aprobar',
  },
  fixes: {
    Approve: {
      title: () => 'Aprobar',
      effect: () => 'Revisa la solicitud y acéptala con la contraseña de aprobación.',
    },
    Mount: { title: () => 'Montar', effect: () => 'Sus apps y carpetas vuelven a estar disponibles.' },
    AllowLan: { title: () => 'Permitir', effect: () => 'Acceso permitido' },
    BlockLan: { title: () => 'Bloquear', effect: () => 'Acceso bloqueado' },
    AnswerAtHome: {
      title: () => 'Limitar a la red local',
      effect: () => 'Bloquea las conexiones desde internet, incluidas las tuyas.',
    },
    DeclareProxy: {
      title: (address) => `Confiar en ${address}`,
      effect: () =>
        'Solo si tú administras este proxy. Hearth creerá las direcciones IP de cliente que indique, y el propio dispositivo dejará de contar como local.',
    },
    AnswerEverybody: {
      title: () => 'Dejarlo abierto a internet',
      effect: () => 'No cambia nada y Hearth deja de preguntar.',
    },
    Retry: { title: () => 'Reintentar', effect: () => 'Hearth repite ahora el paso que falló.' },
    RetryUpdate: { title: () => 'Reintentar', effect: () => 'Hearth copia antes los datos y vuelve atrás si falla.' },
    MigrateDatabase: {
      title: () => 'Migrar la base de datos',
      effect: () => 'Hearth copia los datos, los convierte para la nueva versión y vuelve atrás si falla.',
    },
    InstallAvailable: {
      title: () => 'Instalar la versión disponible',
      effect: () => 'Hearth copia primero los datos y revierte la actualización si falla.',
    },
    UseFoundData: {
      title: () => 'Usar los datos del disco',
      effect: () =>
        'Los datos restaurados se conservan hasta que los descartes. Si actualizaste la app tras su última copia, vuelve a actualizarla antes.',
    },
    KeepRestoredData: {
      title: () => 'Mantener los datos restaurados',
      effect: () => 'Los datos del disco se eliminan dentro de 7 días.',
    },
    Dismiss: { title: () => 'Descartar', effect: () => 'Los archivos se quedan donde están, sin copia de seguridad.' },
    ReviewSnapshots: {
      title: () => 'Revisar instantáneas',
      effect: () => 'Vuelve a los datos reemplazados o descártalos.',
    },
    KeepFiles: {
      title: () => 'Conservar',
      effect: () => 'Los archivos se conservan y no se te volverá a recordar.',
    },
    KeepSnapshot: {
      title: () => 'Conservar',
      effect: () => 'La instantánea se conserva y no se te volverá a recordar.',
    },
    DismissUnlistedFiles: {
      title: () => 'Ignorar',
      effect: () => 'Los archivos se quedan donde están.',
    },
    UseKeptData: {
      title: () => 'Usar estos datos',
      effect: (date) => `La app continúa con los datos de la app instalada el ${date}.`,
    },
    StartFresh: {
      title: () => 'Empezar de cero',
      effect: () => 'La app se inicia vacía. Los datos anteriores siguen en el disco, pero sin copia de seguridad.',
    },
    AcceptDataChange: {
      title: () => 'Aplicar de todos modos',
      effect: () => 'La app puede iniciarse sin parte de sus datos. Esos datos permanecen en el disco.',
    },
    ReviewRollback: {
      title: () => 'Revisar la reversión',
      effect: () => 'Muestra la reversión que restaura la versión configurada con sus datos.',
    },
    UpdateNow: {
      title: () => 'Actualizar ahora',
      effect: () =>
        'Instala las actualizaciones pendientes, con los mismos reinicios que en la franja de actualización.',
    },
    InstallOvernight: { title: () => 'Instalar por la noche', effect: () => 'Hearth no reinicia por sí solo.' },
    InstallManually: {
      title: () => 'Instalar manualmente',
      effect: () => 'Recibirás un aviso si una actualización espera una semana.',
    },
    MoveWindow: {
      title: () => 'Cambiar la franja',
      effect: () => 'Elige una hora en la que el servidor esté encendido.',
    },
    SkipVersion: {
      title: () => 'Omitir esta versión',
      effect: () => 'La app se queda como está hasta que salga otra más nueva.',
    },
    SetSecret: {
      title: () => 'Definir contraseña',
      effect: (name) => `Escribe ${name} o deja que Hearth cree una segura.`,
    },
    CreateSubfolder: {
      title: (name) => `Crear la carpeta vacía ${name}`,
      effect: () =>
        'La aplicación se inicia sin los archivos que había. Si la carpeta se eliminó por error, restáurala desde la papelera o una copia de seguridad.',
    },
    UsePort: {
      title: (port) => `Usar el puerto ${port}`,
      effect: (port) => `La app escucha en el puerto ${port}. ¿Usar ese puerto?`,
    },
    MoreMemory: {
      title: (size) => `Aumentar a ${size}`,
      effect: () => 'La app se reinicia una vez y conserva sus datos.',
    },
    PutBack: { title: () => 'Revertir', effect: () => 'Hearth deshace lo que se cambió desde fuera.' },
    Keep: { title: () => 'Mantener el cambio', effect: () => 'El cambio pasa a formar parte del estado deseado.' },
    Resume: { title: () => 'Reanudar la reparación automática', effect: () => 'Hearth aplica los cambios pendientes.' },
    ReadLogs: { title: () => 'Ver registros', effect: () => 'Busca errores en la salida de la app.' },
    Configure: {
      title: () => 'Editar configuración',
      effect: () => 'Su configuración muestra qué hace un cambio antes de que lo guardes.',
    },
  },
  missingDevice: (path) =>
    `Espera ${path.startsWith('/dev/dri') ? 'una GPU' : `el dispositivo ${path}`}. Conéctalo, o quítalo en la configuración de la app.`,
};
