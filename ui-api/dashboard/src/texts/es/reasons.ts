import type { Translation } from '../translation';

/** A `state` follows a name of any gender, so none has an adjective that would have to agree with it. */
export const reasons: Translation['reasons'] = {
  Applying: { state: 'se está preparando', advice: 'No tienes que hacer nada. Hearth continúa automáticamente.' },
  Pulling: {
    state: 'se está descargando',
    advice: 'No tienes que hacer nada. Las apps grandes tardan varios minutos.',
  },
  Starting: {
    state: 'se está iniciando',
    advice: 'No tienes que hacer nada. El primer inicio puede tardar unos minutos.',
  },
  DependencyNotReady: {
    state: 'espera una dependencia',
    advice: 'Continuará automáticamente cuando la dependencia esté lista.',
  },
  WaitingForInstallSlot: {
    state: 'espera a otras apps',
    advice: 'Hearth prepara pocas apps a la vez. Si alguna de las otras no avanza, detenla en Inicio.',
  },
  Removing: { state: 'se está eliminando', advice: 'No tienes que hacer nada. Hearth continúa automáticamente.' },
  DeviceMissing: {
    state: 'espera un dispositivo',
    title: (name) => `Conecta el dispositivo de ${name}`,
    advice: 'Conecta el dispositivo al servidor. Hearth lo detecta e inicia la app.',
  },
  DiskMissing: {
    state: 'espera un disco',
    title: (name) => `Conecta el disco ${name}`,
    advice: 'Conéctalo y revisa su cable y su alimentación. Hearth lo detecta y continúa.',
  },
  DiskEjected: {
    state: 'espera un disco expulsado',
    title: (name) => `El disco ${name} está expulsado`,
    advice: 'Conecta el disco si hace falta y móntalo.',
  },
  DiskRemoved: {
    state: 'espera un disco que se quitó',
    title: (name) => `Añade el disco ${name}`,
    advice: 'Añade el disco con el mismo nombre. Si se perdió, restaura los datos desde una copia de seguridad.',
  },
  NasUnreachable: {
    state: 'espera un NAS',
    title: (name) => `El NAS de ${name} no responde`,
    advice: 'Enciende el NAS y revisa su cable. Hearth lo detecta y continúa.',
  },
  NasSignInRefused: {
    state: 'no puede iniciar sesión en el NAS',
    title: (name) => `El NAS rechaza las credenciales de ${name}`,
    advice:
      'Vuelve a escribir el usuario y la contraseña en Almacenamiento. Hearth solo lo reintenta una vez por hora, para que el NAS no bloquee la cuenta.',
  },
  NasShareMissing: {
    state: 'no se comparte en su NAS',
    title: (name) => `El NAS no comparte ${name}`,
    advice:
      'Comparte la carpeta en el NAS, también con este equipo. Si su nombre es incorrecto, quita el disco y añádelo de nuevo.',
  },
  NasProtocolTooOld: {
    state: 'está en un NAS con un protocolo antiguo',
    title: (name) => `El NAS de ${name} usa un protocolo antiguo`,
    advice: 'Activa SMB 2.1, NFS 3 o posterior en los ajustes del NAS. Hearth continúa entonces.',
  },
  NasClientMissing: {
    state: 'no se puede montar en este equipo',
    title: (name) => `Este equipo aún no puede montar ${name}`,
    advice: 'La página Almacenamiento indica qué le falta a este equipo.',
  },
  DiskUnusable: {
    state: 'espera un disco que no se puede montar',
    title: (name) => `El disco ${name} no se puede montar`,
    advice: 'Montarlo ahora podría dañar sus archivos. La página Almacenamiento indica qué hacer.',
  },
  DiskLocked: {
    state: 'espera un disco bloqueado',
    title: (name) => `Desbloquea el disco ${name}`,
    advice: 'Escribe su frase secreta o su clave de recuperación en Almacenamiento.',
  },
  DiskKeyUnconfirmed: {
    state: 'tiene una clave que debes guardar',
    title: (name) => `Guarda la clave de recuperación del disco ${name}`,
    advice: 'Imprímela y confírmala en Almacenamiento antes de que se reinicie el servidor.',
  },
  MirrorDegraded: {
    state: 'perdió un disco',
    title: (name) => `Falta un disco en el RAID 1 ${name}`,
    advice: 'Los archivos ya no tienen redundancia. Vuelve a conectar el disco o reemplázalo en Almacenamiento.',
  },
  FileSystemDamaged: {
    state: 'tiene un sistema de archivos dañado',
    title: (name) => `El sistema de archivos del disco ${name} está dañado`,
    advice:
      'Haz una copia de seguridad de lo que aún se pueda leer. Luego elige Comprobar y reparar en Almacenamiento.',
  },
  DiskCheckFailed: {
    state: 'no pudo reparar el disco',
    title: () => 'La comprobación no pudo reparar el disco',
    advice: 'Revisa el resultado en Almacenamiento y repite la comprobación.',
  },
  MirrorFailing: {
    state: 'tiene un disco con errores',
    title: (name) => `Un disco del RAID 1 ${name} tiene errores`,
    advice:
      'Puede que de algunos archivos solo haya una copia. Haz una copia de seguridad y revisa los cables. Hearth repara el RAID una vez al día; si sigue así, reemplaza el disco.',
  },
  MirrorDamaged: {
    state: 'tiene archivos dañados',
    title: (name) => `El RAID 1 ${name} tiene archivos dañados`,
    advice:
      'Algunos archivos están dañados en los dos discos. Restáuralos de una copia de seguridad y revisa los discos.',
  },
  DnsRecordWrong: {
    state: 'no apunta a este servidor',
    title: () => 'Los registros DNS de tu dominio no apuntan a este servidor',
    advice: 'Consulta los detalles y los pasos en Red. Los nombres de host .local siguen funcionando.',
  },
  CertificateFailed: {
    state: 'necesita un certificado nuevo',
    title: () => 'Tu dominio necesita un certificado nuevo',
    advice: 'Cuando el certificado caduca, los navegadores rechazan sus direcciones. La página Red indica qué hacer.',
  },
  RemoteAccessBlocked: {
    state: 'no es accesible desde fuera',
    title: () => 'El acceso remoto no funciona',
    advice: 'La página Acceso remoto indica qué hacer. El acceso local sigue funcionando.',
  },
  RelayAway: {
    state: 'no puede conectar con el relé',
    title: () => 'Tu relé no responde',
    advice:
      'Comprueba que el VPS y tu conexión a internet funcionan. El relé se reconecta automáticamente. El acceso local no se ve afectado.',
  },
  TailscaleNeedsSignIn: {
    state: 'necesita que inicies sesión',
    title: () => 'Inicia sesión en Tailscale',
    advice: 'La página Acceso remoto indica qué hacer y tiene el enlace para iniciar sesión.',
  },
  DeviceNotPaired: {
    state: 'se tiene que añadir de nuevo',
    title: (name) => `Hay que volver a añadir el dispositivo ${name}`,
    advice: 'Quítalo en la página Acceso remoto y vuelve a añadirlo.',
  },
  DomainUnreachable: {
    state: 'no funciona en la red local',
    title: () => 'Tu dominio no funciona en la red local',
    advice: 'Consulta los detalles y los pasos en Red. Los nombres de host .local siguen funcionando.',
  },
  ExposureBlocked: {
    state: 'no es accesible desde internet',
    title: (name) => `${name} no es accesible desde internet`,
    advice: 'El acceso local sigue funcionando. La página Red indica qué lo impide.',
  },
  ImportFailed: {
    state: 'no se pudo importar',
    title: (name) => `No se pudo importar ${name}`,
    advice: 'La original conserva sus datos. Lee los registros de la app y vuelve a intentarlo en la App Store.',
  },
  EraseFailed: {
    state: 'no se pudo borrar',
    title: (name) => `No se pudo borrar el disco para ${name}`,
    advice: 'Hearth no lo reintenta automáticamente. Revisa el disco en Almacenamiento y empieza de nuevo.',
  },
  FolderMissing: {
    state: 'espera una carpeta compartida',
    title: (name) => `Conecta el disco con los archivos de ${name}`,
    advice: 'Conecta el disco donde está la carpeta. Hearth lo detecta y continúa.',
  },
  StepFailed: {
    state: 'tuvo un problema',
    title: (name) => `Falló una operación de ${name}`,
    advice: 'Hearth lo reintenta automáticamente. Si sigue fallando, el mensaje completo indica qué lo impide.',
  },
  StepHadNoEffect: {
    state: 'tuvo un problema',
    title: (name) => `Una operación de ${name} no tuvo efecto`,
    advice: 'Hearth lo reintenta automáticamente. Si no sirve, reinicia el servidor.',
  },
  Stalled: { state: 'no avanza', advice: 'Revisa los discos y la conexión a internet del servidor.' },
  BackendUnavailable: {
    state: 'no se puede comprobar ahora',
    title: (name) => `Hearth no puede comprobar ${name} ahora`,
    advice: 'Hearth no cambia nada hasta que pueda volver a comprobarlo. Si sigue así, reinicia el servidor.',
  },
  ImagePullFailed: {
    state: 'no se pudo descargar',
    advice:
      'Revisa la conexión a internet del servidor y el nombre de la imagen en la configuración. Si es privada, añade las credenciales del registro en la pestaña Configuración de la app.',
  },
  ImageUnknown: { state: 'no se pudo descargar', advice: 'Elige otra versión en su configuración.' },
  ImageGone: {
    state: 'necesita una imagen que ya no existe',
    title: (name) => `La imagen de ${name} ya no está disponible`,
    advice: 'Instala una versión disponible o cambia la imagen en su configuración. Sus datos no han cambiado.',
  },
  ImageUnsupported: {
    state: 'tiene una imagen que Docker no puede usar',
    title: (name) => `Docker no puede usar la imagen de ${name}`,
    advice:
      'Hearth lo reintenta cuando se actualiza Docker. También puedes reintentarlo ahora o elegir otra imagen en su configuración.',
  },
  ImageNotPresent: {
    state: 'no tiene su imagen en este servidor',
    title: (name) => `Carga la imagen de ${name}`,
    advice: 'Está configurada para no descargarse nunca. Carga su imagen en el servidor o permite la descarga.',
  },
  HealthCheckFailing: {
    state: 'no responde',
    advice: 'La app está en ejecución, pero falla su comprobación de estado. Busca la causa en los registros.',
  },
  HealthDeadlineExceeded: {
    state: 'tarda demasiado en iniciarse',
    advice: 'Mira sus registros. Si solo es lenta, dale más tiempo en su configuración.',
  },
  WrongPort: {
    state: 'escucha en otro puerto',
    advice: 'La app no responde en el puerto configurado. Cambia al puerto en el que escucha.',
  },
  LoopbackOnly: {
    state: 'solo acepta conexiones desde su propio contenedor',
    advice:
      'La app solo escucha en 127.0.0.1. Configúrala para escuchar en 0.0.0.0, normalmente con una variable como HOST o una opción como --host.',
  },
  AppUnavailable: {
    state: 'no está disponible',
    advice: 'Busca la causa en sus registros. Si la app escucha en otro puerto, cambia el puerto en su configuración.',
  },
  JobFailed: {
    state: 'no se pudo inicializar',
    advice: 'Sus registros dicen qué salió mal. Corrígelo y vuelve a intentarlo.',
  },
  Restarting: {
    state: 'se detuvo y se está iniciando de nuevo',
    advice: 'Si vuelve a pasar, sus registros suelen decir por qué.',
  },
  CrashLoopBackOff: {
    state: 'falla continuamente',
    advice: 'Busca la causa en los registros recientes. Si empezó tras un cambio, reviértelo en Cambios.',
  },
  OutOfMemory: {
    state: 'se quedó sin memoria',
    title: (name) => `Dale más memoria a ${name}`,
    advice: 'La app alcanzó su límite de memoria. Aumenta el límite.',
  },
  Drifted: {
    state: 'se cambió fuera de Hearth',
    advice: 'Compara el estado deseado con el real. El cambio se mantiene hasta que decidas.',
  },
  ConflictingWriters: {
    state: 'recibe cambios de otro programa',
    title: (name) => `Otro programa no deja de cambiar ${name}`,
    advice: 'Desactiva otras herramientas que gestionen apps en este servidor, como los actualizadores automáticos.',
  },
  Paused: {
    state: 'tiene la reparación automática en pausa',
    title: (name) => `Reanuda la reparación automática de ${name}`,
    advice: 'Reanuda la reparación automática o espera a que termine la pausa.',
  },
  AgentUnavailable: {
    state: 'espera a que responda la máquina',
    title: () => 'Hearth no puede hacer cambios en la máquina',
    advice: 'Las apps siguen en marcha. Suele resolverse solo en un minuto. Si no, reinicia el servidor.',
  },
  AgentRefused: {
    state: 'tiene un cambio que la máquina no aceptó',
    advice:
      'La máquina conserva lo que tiene. Si restauraste Hearth de una copia de seguridad, ejecuta «sudo hearth agent adopt» en el servidor.',
  },
  ApprovalRequired: {
    state: 'espera una aprobación',
    advice: 'Pide un acceso muy amplio al servidor. Un administrador tiene que aprobarlo antes.',
  },
  NotManaged: {
    state: 'tiene un conflicto de nombre',
    title: (name) => `El nombre de ${name} ya está en uso en el servidor`,
    advice: 'Hearth nunca toca lo que no creó. Quita lo otro del servidor o configura esto con otro nombre.',
  },
  DataMissing: {
    state: 'no encuentra sus datos',
    title: (name) => `Conecta el disco con los datos de ${name}`,
    advice: 'Conecta el disco o restaura los datos de una copia de seguridad. Hearth no inicia la app sin sus datos.',
  },
  KeptDataFound: {
    state: 'espera tu decisión',
    title: (name) => `Elige si ${name} usa sus datos anteriores`,
    advice:
      'Una app eliminada con este nombre dejó sus datos. Hearth no inicia la nueva app hasta que uses esos datos o empieces de cero.',
  },
  DataNotWritable: {
    state: 'no puede guardar sus datos',
    advice: 'Sus datos pertenecen a otra cuenta. Ejecuta en el servidor el comando del mensaje completo.',
  },
  UnsafePath: {
    state: 'tiene un enlace simbólico o archivo en lugar de una carpeta',
    title: (name) => `Una carpeta de ${name} no es un directorio real`,
    advice: 'En el servidor, reemplaza el enlace que indica el mensaje completo por una carpeta de verdad.',
  },
  SandboxWeakened: {
    state: 'tendría más acceso del debido',
    title: (name) => `${name} tendría más acceso del debido`,
    advice: 'En el servidor, quita el ajuste de Docker que indica el mensaje completo y vuelve a intentarlo.',
  },
  Interrupted: {
    state: 'se interrumpió',
    title: (name) => `Se interrumpió una operación de ${name}`,
    advice: 'Repetir la operación puede no ser seguro. Revisa hasta dónde llegó y vuelve a intentarlo.',
  },
  NameConflict: {
    state: 'necesita otro nombre',
    title: (name) => `Elige otro nombre para ${name}`,
    advice: 'Este nombre ya está en uso. Cambia el de uno de los dos elementos.',
  },
  PortUnavailable: {
    state: 'no puede usar uno de sus puertos',
    title: (name) => `Un puerto de ${name} no está disponible`,
    advice: 'Elige otro puerto, detén el programa que lo usa o permítelo en el firewall.',
  },
  SecretNotFound: {
    state: 'necesita una contraseña',
    title: (name) => `Define una contraseña para ${name}`,
    advice: 'No puede iniciarse hasta que tenga su contraseña.',
  },
  BackupTargetUnavailable: {
    state: 'no se puede usar para copias de seguridad',
    title: (name) => `Hearth no puede hacer copias de seguridad en ${name}`,
    advice:
      'Conecta el disco, o revisa el servidor, su contraseña y su espacio libre. Hearth lo reintenta automáticamente.',
  },
  BackupKeyRequired: {
    state: 'necesita su clave de recuperación',
    title: (name) => `Escribe la clave de recuperación de las copias en ${name}`,
    advice: 'Este destino ya tiene copias de seguridad. Escribe su clave o elige un destino vacío.',
  },
  BackupKeyUnconfirmed: {
    state: 'tiene una clave que debes guardar',
    title: (name) => `Guarda la clave de recuperación de las copias en ${name}`,
    advice:
      'Si pierdes este servidor, nadie podrá abrir las copias de seguridad sin ella. Imprímela o confirma que aún la tienes.',
  },
  BackupFailed: {
    state: 'tiene una copia de seguridad fallida',
    title: () => 'Falló una copia de seguridad o su prueba',
    advice:
      'La página Copias de seguridad indica la causa y la última copia completa. Corrige la causa y haz otra copia.',
  },
  BackupOverdue: {
    state: 'no tiene una copia de seguridad reciente',
    title: (name) => `La copia de seguridad en ${name} está atrasada`,
    advice: 'Haz una copia ahora y comprueba que el servidor está encendido a la hora prevista.',
  },
  BackupDamaged: {
    state: 'tiene copias dañadas',
    title: (name) => `Hay copias dañadas en ${name}`,
    advice:
      'Repáralas en Copias de seguridad y revisa el disco. Hasta entonces, algunos archivos no se pueden restaurar.',
  },
  BackupsVanished: {
    state: 'ha perdido copias',
    title: (name) => `Han desaparecido copias de ${name}`,
    advice: 'Hearth no las ha quitado. Averigua quién o qué lo hizo y luego acéptalo en Copias de seguridad.',
  },
  BackupDatedInFuture: {
    state: 'tiene una copia con fecha futura',
    title: (name) => `Una copia en ${name} tiene fecha futura`,
    advice: 'Comprueba el reloj del servidor. Si ahora es correcto, acepta la fecha en Copias de seguridad.',
  },
  FilesChanged: {
    state: 'tiene muchos archivos cambiados',
    title: (name) => `Muchos archivos de ${name} cambiaron o desaparecieron`,
    advice:
      'Comprueba que tus archivos aún se abren. Hearth conserva la copia anterior hasta que respondas en Copias de seguridad.',
  },
  RestoreNeedsDisk: {
    state: 'espera a un disco',
    title: () => 'La restauración necesita un disco',
    advice: 'Conecta el disco o indica en Copias de seguridad adónde deben ir sus datos.',
  },
  RestoreFailed: {
    state: 'no se pudo restaurar',
    title: () => 'Falló una restauración',
    advice: 'La página Copias de seguridad indica la causa. Corrígela y restaura de nuevo, o descarta este intento.',
  },
  InvalidSpec: {
    state: 'tiene un error en su configuración',
    title: (name) => `Corrige la configuración de ${name}`,
    advice: 'Corrige el ajuste que indica el mensaje completo.',
  },
  DiskFull: {
    state: 'se está quedando sin espacio',
    title: () => 'Libera espacio en el disco',
    advice: 'El disco está casi lleno. Elimina archivos o quita una app que no uses, junto con sus datos.',
  },
  ObserveOnly: {
    state: 'espera tu aprobación',
    title: () => 'Hearth espera tu aprobación',
    advice:
      'La base de datos de configuración puede ser más antigua que tus apps, así que Hearth no cambia nada. Ejecuta «hearth configuration status» en el servidor para comparar y aprobar.',
  },
  DockerUnavailable: {
    state: 'no se puede comprobar ahora',
    title: () => 'Docker no responde',
    advice: 'Si sigue así, reinicia el servidor o ejecuta en él «systemctl start docker».',
  },
  ProxyDown: {
    state: 'no es accesible',
    title: () => 'Las apps no son accesibles en sus URL',
    advice: 'El proxy inverso de Hearth no funciona. Si sigue así, reinicia el servidor.',
  },
  NamesUnavailable: {
    state: 'no se encuentra por su nombre de host',
    title: () => 'Otros dispositivos no encuentran las apps por su nombre de host',
    advice: 'Los nombres de host .local requieren Avahi (mDNS). Instala e inicia avahi-daemon en el servidor.',
  },
  SambaUnavailable: {
    state: 'no es accesible por SMB',
    title: () => 'Para compartir carpetas hace falta Samba',
    advice:
      'Tus archivos están a salvo. Instala samba y samba-vfs-modules en el servidor e inicia smbd. Después, Hearth continúa.',
  },
  SambaNotAnswering: {
    state: 'no es accesible por SMB',
    title: () => 'Samba (carpetas SMB) no responde',
    advice:
      'Tus archivos están a salvo. Puede que el servidor esté muy ocupado, y Hearth sigue intentándolo. Si sigue así, reinicia el servidor.',
  },
  ServerPaused: {
    state: 'está en pausa',
    title: () => 'La reparación automática está en pausa en todo el servidor',
    advice: 'Las apps siguen en marcha, pero no se prepara ni se repara nada hasta que termine la pausa.',
  },
  GitSuspended: {
    state: 'está suspendido',
    title: (name) => `El repositorio Git ${name} está suspendido`,
    advice: 'Cuando tus apps estén restauradas, reanúdalo en los ajustes de Git y adopta sus objetos.',
  },
  GitFetchFailed: {
    state: 'no se puede descargar',
    title: (name) => `No se puede descargar el repositorio Git ${name}`,
    advice:
      'Comprueba la URL y las credenciales en los ajustes de Git. El último commit aplicado sigue en vigor y Hearth lo sigue intentando.',
  },
  CommitRejected: {
    state: 'tiene un commit que no se puede aplicar',
    title: (name) => `No se puede aplicar un commit del repositorio Git ${name}`,
    advice: 'Los ajustes de Git muestran los problemas. Sube una corrección o adopta los objetos que ya existen.',
  },
  RemovalPending: {
    state: 'espera a que confirmes las eliminaciones',
    title: (name) => `Confirma las eliminaciones del repositorio Git ${name}`,
    advice: 'Un commit ha quitado muchos objetos a la vez. Reviértelo o confirma la eliminación en los ajustes de Git.',
  },
  DeliveryFailed: {
    state: 'no recibe notificaciones',
    title: (name) => `Las notificaciones a ${name} no se entregan`,
    advice:
      'Hearth sigue intentándolo y, cuando lo logre, avisará de lo que siga mal. Revisa su dirección y su contraseña.',
  },
  UpdateRolledBack: {
    state: 'no se pudo actualizar',
    title: (name) => `Falló la actualización de ${name}`,
    advice: 'Hearth volvió a la versión anterior, con sus datos. Puedes seguir usando la app.',
  },
  FilesLeftBehind: {
    state: 'tiene archivos en su directorio anterior',
    title: (name) => `Hay archivos de ${name} en su directorio anterior`,
    advice: 'Mueve los archivos a la carpeta o restablece su ruta. Descarta este aviso si ya no los necesitas.',
  },
  NewerDataFound: {
    state: 'puede tener datos más recientes',
    title: (name) => `${name} puede tener datos más recientes que su copia`,
    advice: 'La app usa la copia de seguridad. Los datos que seguían en su disco se conservan hasta que elijas.',
  },
  ReplacedDataKept: {
    state: 'tiene datos reemplazados',
    title: (name) => `${name} aún tiene datos anteriores a una reversión o restauración`,
    advice:
      'Abre la pestaña Actualizaciones de la app para volver a esos datos o descartarlos. Hearth los conserva hasta que decidas.',
  },
  ReplacedFilesKept: {
    state: 'tiene archivos reemplazados',
    title: (name) => `${name} aún tiene datos anteriores a una reversión o restauración`,
    advice:
      'Abre la página de copias de seguridad para eliminar estos archivos. Hearth los conserva hasta que decidas.',
  },
  FilesUnlisted: {
    state: 'puede tener archivos sin registrar',
    title: (name) => `${name} puede tener archivos que ya no muestra`,
    advice:
      'Los archivos más recientes siguen en el disco y pueden ser las únicas copias. Cópialos desde allí y vuelve a añadirlos a la app. Después, ignora este problema.',
  },
  UpdateBlocked: {
    state: 'no se actualizó',
    advice: 'Hearth detuvo la actualización antes de que cambiara ningún dato. Puedes seguir usando la app.',
  },
  DeviceDisconnected: {
    state: 'ha perdido un dispositivo',
    title: (name) => `Se ha desconectado un dispositivo de ${name}`,
    advice: 'Conecta el dispositivo y revisa el cable, o quítalo en la configuración de la app.',
  },
  ReachUndecided: {
    state: 'acepta conexiones de cualquier origen',
    title: () => 'Tu servidor acepta conexiones de cualquier origen',
    advice: 'Limita el acceso a la red local, salvo que uses el servidor por internet sin VPN.',
  },
  LanUndecided: {
    state: 'espera una decisión sobre la red local',
    title: () => 'Elige qué apps pueden acceder a tu red local',
    advice:
      'Permite solo las apps que se conectan a otros dispositivos, como cámaras o luces. Si una app bloqueada lo intenta, lo verás en su página.',
  },
  PortsUndecided: {
    state: 'tiene puertos abiertos a internet',
    advice: 'Limita los puertos a la red local, salvo que los redirijas a propósito en tu router.',
  },
  PortsUnguarded: {
    state: 'podría ser accesible para cualquiera',
    title: () => 'Las carpetas compartidas y los puertos podrían estar abiertos a cualquiera',
    advice: 'Hearth no pudo limitarlos a la red local. Comprueba que iptables funciona en este servidor.',
  },
  UpgradeFailed: {
    state: 'no se pudo actualizar',
    title: () => 'Falló la actualización de Hearth',
    advice: 'Hearth volvió a la versión que funcionaba y tus apps siguen en marcha. Instala otra versión.',
  },
  NamespacePaused: {
    state: 'está en pausa',
    title: (name) => `La reparación automática de ${name} está en pausa`,
    advice: 'Sus apps siguen en marcha, pero no se prepara ni se repara nada hasta que termine la pausa.',
  },
  MachineUnreachable: {
    state: 'está en una máquina que no responde',
    advice:
      'Comprueba la corriente y la red de la máquina. Puede que sus apps sigan en marcha, así que Hearth no las inicia en otra automáticamente.',
  },
  ApprovalOnMachine: {
    state: 'espera una aprobación',
    advice: 'Esto solo se puede aprobar en esa misma máquina, no aquí con una contraseña.',
  },
  MoveFailed: {
    state: 'no se pudo mover a otra máquina',
    advice: 'Se queda donde estaba, con sus datos. Reinténtalo o déjala allí, en la página Máquinas.',
  },
  CopyLeftBehind: {
    state: 'ha dejado datos en su máquina anterior',
    advice:
      'Esa máquina ha vuelto y la app ya no se ejecuta allí. Conserva o elimina los datos antiguos en la página Máquinas.',
  },
  NetworkUnconfirmed: {
    state: 'espera tu confirmación',
    title: () => 'Confirma la nueva dirección IP del servidor',
    advice: 'Abre los ajustes en la nueva dirección y consérvala; si no, vuelve la anterior.',
  },
  NetworkReverted: {
    state: 'se ha deshecho',
    title: () => 'El servidor volvió a su dirección IP anterior',
    advice:
      'La nueva dirección no funcionó o no se confirmó a tiempo. Reinténtalo o descarta este aviso en los ajustes.',
  },
};
