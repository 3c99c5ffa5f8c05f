import type { Translation } from '../translation';

export const photos: Translation['photos'] = {
  add: 'Añadir',
  folders: 'Carpetas',
  video: {
    title: 'Tu navegador no puede reproducir este vídeo.',
    hint: 'Puede que el vídeo use un códec que este navegador no admite, como HEVC (H.265). Descárgalo o ábrelo en otro navegador.',
  },
  heic: {
    title: 'Vista previa HEIC no disponible',
    cause:
      'Con Debian 12, el servidor necesita una versión más reciente de libheif para leer las fotos de los iPhone recientes. Tus originales no se ven afectados.',
    install: 'Cómo actualizar libheif',
    askAdmin: 'Pide a un administrador que compruebe la versión de libheif del servidor.',
    retry: 'Las vistas previas que ya han fallado se vuelven a generar al día siguiente.',
  },
  backup: {
    tab: 'Copia del teléfono',
    title: 'Hacer copia de mi teléfono',
    changed: 'cambió los ajustes de la copia del teléfono',
    heading: 'Guarda automáticamente una copia de las fotos de tu teléfono.',
    manual: 'Acerca de la copia del teléfono',
    needsAccount: 'Inicia sesión con tu propia cuenta para configurar una carpeta de cámara.',
    needsShare: 'Necesitas acceso de escritura a una carpeta compartida. Pídeselo a un administrador.',
    folder: {
      title: 'Carpeta de cámara',
      lead: 'Una app de sincronización copia las fotos nuevas de tu teléfono a este servidor por SMB. Puedes verlas en Archivos.',
      shareHint: 'Todos los usuarios con acceso a este recurso compartido pueden ver tus fotos.',
      create: 'Configurar carpeta de cámara',
      change: 'Cambiar carpeta',
      open: 'Ver fotos',
    },
    immich: {
      lead: 'Immich tiene su propia app móvil con subida automática, álbumes y reconocimiento facial. Guarda las fotos en su propia biblioteca, así que no aparecen en tus carpetas compartidas y esta página no supervisa sus subidas.',
      installed:
        'Immich ya está instalado. Inicia sesión con la app de Immich en tu teléfono y activa la copia de seguridad.',
      needs: 'Necesita 6 GiB de memoria, o 4 GiB sin reconocimiento facial.',
      free: (size) => `Este servidor tiene ${size} disponibles.`,
      tooSmall: 'No es suficiente, así que usa una carpeta de cámara.',
      open: 'Abrir Immich',
      install: 'Ver Immich en la App Store',
    },
    states: {
      Waiting: 'Ahora conecta una app de sincronización en tu teléfono.',
      Active: 'Tu teléfono está subiendo fotos a este servidor.',
      Overdue: 'Tu teléfono lleva al menos 14 días sin subir nada.',
      Blocked: 'Tu teléfono no puede subir fotos.',
      Unknown: 'Ahora no se puede comprobar tu carpeta de cámara.',
    },
    waiting: 'Esperando la primera foto…',
    lastUpload: 'Última subida:',
    undetected: 'Hace al menos 28 días que no se detecta ninguna subida desde tu teléfono.',
    overdueHint:
      'Abre la app de sincronización en tu teléfono y comprueba que aún se conecta con los siguientes ajustes.',
    obstacles: {
      DiskAsleep:
        'El disco está en reposo y Hearth no lo activa para buscar fotos nuevas. La próxima subida lo activará.',
      FolderUnavailable: 'Ahora no se puede leer la carpeta.',
      ShareUnavailable:
        'El recurso compartido no está disponible. Comprueba que su disco está conectado y desbloqueado.',
      FolderMissing: 'La carpeta se renombró, se movió o se eliminó. Deshaz el cambio o elige otra.',
      FolderTooLarge:
        'La carpeta es demasiado grande para buscar fotos nuevas. Elige una carpeta que solo use tu teléfono.',
      NoAccess:
        'Ya no tienes acceso de escritura a este recurso compartido. Elige otra carpeta o pide acceso a un administrador.',
    },
    settings: {
      title: 'Ajustes de SMB',
      server: 'Servidor',
      serverHint: (address) => `Si la app no encuentra el servidor, introduce su dirección IP: ${address}`,
      share: 'Recurso compartido',
      path: 'Carpeta',
      user: 'Nombre de usuario',
      password: 'Contraseña',
      passwordHint: 'Tu contraseña de Hearth',
      lan: 'Tu teléfono debe estar en la misma red que el servidor. Usa SMB 2 o 3 en el puerto 445 y deja el dominio vacío.',
    },
    apps: {
      title: 'App de sincronización',
      ios: [
        'Instala PhotoSync desde la App Store de Apple.',
        'En sus ajustes, añade un destino SMB con los datos de arriba. Como directorio, elige el recurso compartido y luego la carpeta.',
        'Transfiere una foto para probar la conexión.',
        'Activa la transferencia automática (Autotransfer) para ese destino.',
      ],
      android: [
        'Instala FolderSync desde Google Play y añade una cuenta SMB con los datos de arriba.',
        'Crea un par de carpetas entre DCIM/Camera en tu teléfono y la carpeta de arriba.',
        'Elige la sincronización en un solo sentido hacia el servidor, sin sincronizar las eliminaciones.',
        'Sincroniza una vez y luego activa la sincronización programada.',
      ],
      others:
        'También sirven otras apps que copian por SMB, como SMBSync3. Son apps de terceros y algunas funciones son de pago.',
    },
    warn: 'Avisarme tras 14 días sin subidas',
    warnHint: 'El aviso aparece en Inicio y se envía a tus canales de notificación y a los administradores.',
    stop: 'Dejar de supervisar',
    stopHint: 'Si dejas de supervisar, tus fotos permanecen en el servidor y tu teléfono puede seguir subiendo más.',
    failed: 'No se pudieron guardar los ajustes de la copia del teléfono',
  },
};
