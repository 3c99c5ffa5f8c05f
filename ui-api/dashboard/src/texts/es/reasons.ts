import type { Translation } from '../translation';

/** A `state` follows a name of any gender, so none has an adjective that would have to agree with it. */
export const reasons: Translation['reasons'] = {
  Applying: { state: 'se está preparando', advice: 'No tienes que hacer nada. Hearth sigue por su cuenta.' },
  Pulling: {
    state: 'se está descargando',
    advice: 'No tienes que hacer nada. Las apps grandes tardan varios minutos.',
  },
  Starting: {
    state: 'se está iniciando',
    advice: 'No tienes que hacer nada. El primer inicio puede tardar unos minutos.',
  },
  DependencyNotReady: {
    state: 'espera a una de sus partes',
    advice: 'Seguirá por su cuenta cuando esa parte esté lista.',
  },
  WaitingForInstallSlot: {
    state: 'espera a otras apps',
    advice: 'Hearth prepara pocas apps a la vez. Si alguna de las otras no avanza, detenla en Inicio.',
  },
  Removing: { state: 'se está quitando', advice: 'No tienes que hacer nada. Hearth sigue por su cuenta.' },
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
  NasUnreachable: {
    state: 'espera un NAS',
    title: (name) => `El NAS de ${name} no responde`,
    advice: 'Enciende el NAS y revisa su cable. Hearth lo detecta y continúa.',
  },
  NasSignInRefused: {
    state: 'recibe un rechazo de su NAS',
    title: (name) => `El NAS rechaza la cuenta de ${name}`,
    advice:
      'Vuelve a escribir el nombre y la contraseña en la página Discos. Por sí solo, Hearth lo intenta una vez por hora, para que el NAS no bloquee la cuenta.',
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
    advice: 'La página Discos dice qué le falta a este equipo.',
  },
  DiskUnusable: {
    state: 'espera un disco que no se puede montar',
    title: (name) => `El disco ${name} no se puede montar`,
    advice: 'Montarlo ahora podría dañar sus archivos. La página Discos dice qué hacer.',
  },
  DiskLocked: {
    state: 'espera un disco bloqueado',
    title: (name) => `Desbloquea el disco ${name}`,
    advice: 'Escribe su frase secreta o su clave de recuperación en la página Discos.',
  },
  DiskKeyUnconfirmed: {
    state: 'tiene una clave que debes guardar',
    title: (name) => `Guarda la clave de recuperación del disco ${name}`,
    advice: 'Imprímela y confírmala en la página Discos antes de que se reinicie el servidor.',
  },
  MirrorDegraded: {
    state: 'perdió un disco',
    title: (name) => `El espejo ${name} perdió un disco`,
    advice: 'Sus archivos no tienen segunda copia. Vuelve a conectar el disco o reemplázalo en la página Discos.',
  },
  FileSystemDamaged: {
    state: 'tiene un sistema de archivos dañado',
    title: (name) => `El sistema de archivos del disco ${name} está dañado`,
    advice: 'Haz una copia de seguridad de lo que aún se pueda leer. Luego elige Comprobar y reparar en Discos.',
  },
  DiskCheckFailed: {
    state: 'no reparó su disco',
    title: () => 'Una comprobación no reparó su disco',
    advice: 'Mira en Discos lo que encontró y vuelve a comprobar el disco.',
  },
  MirrorFailing: {
    state: 'tiene un disco con errores',
    title: (name) => `Un disco del espejo ${name} tiene errores`,
    advice:
      'Puede que de algunos archivos solo haya una copia. Haz una copia de seguridad y revisa los cables. Hearth repara el espejo una vez al día; si sigue así, reemplaza el disco.',
  },
  MirrorDamaged: {
    state: 'tiene archivos dañados',
    title: (name) => `El espejo ${name} tiene archivos dañados`,
    advice:
      'Algunos archivos están dañados en los dos discos. Restáuralos de una copia de seguridad y revisa los discos.',
  },
  DnsRecordWrong: {
    state: 'no lleva a este servidor',
    title: () => 'Los nombres de tu dominio no llevan a este servidor',
    advice: 'La página Direcciones dice qué se encontró y qué hacer. Los nombres .local siguen funcionando.',
  },
  CertificateFailed: {
    state: 'necesita un certificado nuevo',
    title: () => 'Tu dominio necesita un certificado nuevo',
    advice:
      'Cuando el certificado caduca, los navegadores rechazan sus direcciones. La página Direcciones dice qué hacer.',
  },
  RemoteAccessBlocked: {
    state: 'no es accesible desde fuera',
    title: () => 'Los dispositivos no pueden llegar a tu hogar desde fuera',
    advice: 'La página Fuera de casa dice qué hacer. En casa todo sigue funcionando.',
  },
  RelayAway: {
    state: 'ha perdido su relé',
    title: () => 'Tu relé no responde',
    advice:
      'Comprueba que la máquina alquilada funciona y que tu hogar tiene conexión. El enlace vuelve solo, y en casa todo sigue funcionando.',
  },
  TailscaleNeedsSignIn: {
    state: 'necesita que inicies sesión',
    title: () => 'Tailscale necesita tu atención',
    advice: 'La página Fuera de casa dice qué hacer y tiene el enlace para iniciar sesión.',
  },
  DeviceNotPaired: {
    state: 'se tiene que añadir de nuevo',
    title: (name) => `Hay que volver a añadir el dispositivo ${name}`,
    advice: 'Quítalo en la página Fuera de casa y vuelve a añadirlo.',
  },
  DomainUnreachable: {
    state: 'no funciona en casa',
    title: () => 'Tu dominio no funciona en casa',
    advice: 'La página Direcciones dice qué se encontró y qué hacer. Los nombres .local siguen funcionando.',
  },
  ExposureBlocked: {
    state: 'no es accesible desde internet',
    title: (name) => `Nadie llega a ${name} desde internet`,
    advice: 'En casa sigue funcionando. La página Direcciones dice qué lo impide.',
  },
  ImportFailed: {
    state: 'no se pudo traer',
    title: (name) => `No se pudo traer ${name}`,
    advice: 'La original conserva sus datos. Lee los registros de la app y vuelve a intentarlo en la Tienda.',
  },
  EraseFailed: {
    state: 'no se pudo borrar',
    title: (name) => `No se pudo borrar el disco para ${name}`,
    advice: 'Hearth no lo reintenta por su cuenta. Revisa el disco en la página Discos y empieza de nuevo.',
  },
  FolderMissing: {
    state: 'espera una carpeta compartida',
    title: (name) => `Conecta el disco con los archivos de ${name}`,
    advice: 'Conecta el disco donde está la carpeta. Hearth lo detecta y continúa.',
  },
  StepFailed: {
    state: 'tuvo un problema',
    title: (name) => `Falló un paso de ${name}`,
    advice: 'Hearth lo reintenta por su cuenta. Si sigue fallando, el mensaje exacto dice qué lo impide.',
  },
  StepHadNoEffect: {
    state: 'tuvo un problema',
    title: (name) => `Un paso de ${name} no tuvo efecto`,
    advice: 'Hearth lo reintenta por su cuenta. Si no sirve, reinicia el servidor.',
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
      'Revisa la conexión a internet del servidor y el nombre de la descarga en la configuración. Si es privada, inicia sesión en su repositorio en «Actualizaciones».',
  },
  ImageUnknown: { state: 'no se pudo descargar', advice: 'Elige otra versión en su configuración.' },
  ImageGone: {
    state: 'necesita una imagen que ya no existe',
    title: (name) => `La imagen de ${name} ya no está disponible`,
    advice: 'Instala una versión disponible o cambia la imagen en su configuración. Sus datos no han cambiado.',
  },
  ImageNotPresent: {
    state: 'no está en este servidor',
    title: (name) => `Carga la imagen de ${name}`,
    advice: 'Está configurada para no descargarse nunca. Carga su imagen en el servidor o permite la descarga.',
  },
  HealthCheckFailing: {
    state: 'no responde',
    advice: 'Está en marcha, pero no supera su propia comprobación. Sus registros suelen decir por qué.',
  },
  HealthDeadlineExceeded: {
    state: 'tarda demasiado en iniciarse',
    advice: 'Mira sus registros. Si solo es lenta, dale más tiempo en su configuración.',
  },
  JobFailed: {
    state: 'no pudo prepararse',
    advice: 'Sus registros dicen qué salió mal. Corrígelo y vuelve a intentarlo.',
  },
  Restarting: {
    state: 'se detuvo y se está iniciando de nuevo',
    advice: 'Si vuelve a pasar, sus registros suelen decir por qué.',
  },
  CrashLoopBackOff: {
    state: 'se detiene una y otra vez',
    advice: 'Sus últimas líneas suelen decir por qué. Si empezó tras un cambio, reviértelo en Cambios.',
  },
  OutOfMemory: {
    state: 'se quedó sin memoria',
    title: (name) => `Dale más memoria a ${name}`,
    advice: 'Necesita más memoria de la que puede usar. Aumenta su límite.',
  },
  Drifted: {
    state: 'se cambió fuera de Hearth',
    advice: 'Compara lo pedido con lo encontrado. Hearth lo deja como está hasta que decidas.',
  },
  ConflictingWriters: {
    state: 'recibe cambios de otro programa',
    title: (name) => `Otro programa no deja de cambiar ${name}`,
    advice: 'Desactiva otras herramientas que gestionen apps en este servidor, como los actualizadores automáticos.',
  },
  Paused: {
    state: 'espera a que termine una pausa',
    title: (name) => `Reanuda las reparaciones de ${name}`,
    advice: 'Reanuda las reparaciones o espera a que termine la pausa.',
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
    state: 'se llama igual que otra cosa',
    title: (name) => `Otra cosa se llama igual que ${name}`,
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
    advice: 'Sus datos pertenecen a otra cuenta. Ejecuta en el servidor el comando del mensaje exacto.',
  },
  UnsafePath: {
    state: 'tiene una carpeta que lleva a otro lugar',
    title: (name) => `Una carpeta de ${name} lleva a otro lugar`,
    advice: 'En el servidor, reemplaza el enlace que indica el mensaje exacto por una carpeta de verdad.',
  },
  SandboxWeakened: {
    state: 'tendría más acceso del debido',
    title: (name) => `${name} tendría más acceso del debido`,
    advice: 'En el servidor, quita el ajuste de Docker que indica el mensaje exacto y vuelve a intentarlo.',
  },
  Interrupted: {
    state: 'se interrumpió',
    title: (name) => `Se interrumpió un paso de ${name}`,
    advice: 'Puede que no sea seguro repetir este paso. Revisa qué llegó a hacer y vuelve a intentarlo.',
  },
  NameConflict: {
    state: 'necesita otro nombre',
    title: (name) => `Elige otro nombre para ${name}`,
    advice: 'Otra cosa tiene este nombre. Cámbiaselo a una de las dos.',
  },
  PortUnavailable: {
    state: 'no puede usar uno de sus puertos',
    title: (name) => `Libera o permite un puerto para ${name}`,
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
      'Conecta el disco, o revisa el servidor, su contraseña y su espacio libre. Hearth lo reintenta por su cuenta.',
  },
  BackupKeyRequired: {
    state: 'necesita la clave de sus copias de seguridad',
    title: (name) => `Escribe la clave de las copias de seguridad en ${name}`,
    advice: 'Este destino ya tiene copias de seguridad. Escribe su clave o elige un destino vacío.',
  },
  BackupKeyUnconfirmed: {
    state: 'tiene una clave que debes guardar',
    title: (name) => `Guarda la clave de las copias que hay en ${name}`,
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
    title: (name) => `La mayoría de los archivos de ${name} cambió o desapareció`,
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
    title: () => 'Una restauración no funcionó',
    advice: 'La página Copias de seguridad indica la causa. Corrígela y restaura de nuevo, o descarta este intento.',
  },
  InvalidSpec: {
    state: 'tiene un error en su configuración',
    title: (name) => `Corrige la configuración de ${name}`,
    advice: 'Corrige el ajuste que indica el mensaje exacto.',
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
      'Puede que sus datos sean más antiguos que tus apps, así que no cambia nada. Ejecuta «hearth configuration status» en el servidor para comparar y aprobar.',
  },
  DockerUnavailable: {
    state: 'no se puede comprobar ahora',
    title: () => 'Docker, que ejecuta tus apps, no responde',
    advice: 'Si sigue así, reinicia el servidor o ejecuta en él «systemctl start docker».',
  },
  ProxyDown: {
    state: 'no es accesible',
    title: () => 'Las apps no se pueden abrir en sus direcciones',
    advice: 'La parte de Hearth que responde en ellas no funciona. Si sigue así, reinicia el servidor.',
  },
  NamesUnavailable: {
    state: 'no se encuentra por su nombre',
    title: () => 'Otros dispositivos no encuentran las apps por su nombre',
    advice:
      'Los nombres que terminan en .local necesitan el programa Avahi. Instala e inicia avahi-daemon en el servidor.',
  },
  SambaUnavailable: {
    state: 'no se puede abrir desde otros dispositivos',
    title: () => 'Para compartir carpetas hace falta Samba',
    advice:
      'Tus archivos están a salvo. Instala samba y samba-vfs-modules en el servidor e inicia smbd. Después, Hearth continúa.',
  },
  SambaNotAnswering: {
    state: 'no se puede abrir desde otros dispositivos',
    title: () => 'Samba, que comparte tus carpetas, no responde',
    advice:
      'Tus archivos están a salvo. Puede que el servidor esté muy ocupado, y Hearth sigue intentándolo. Si sigue así, reinicia el servidor.',
  },
  ServerPaused: {
    state: 'está en pausa',
    title: () => 'Todas las reparaciones están en pausa',
    advice: 'Las apps siguen en marcha, pero no se prepara ni se repara nada hasta que termine la pausa.',
  },
  DeliveryFailed: {
    state: 'no recibe notificaciones',
    title: (name) => `Las notificaciones a ${name} no se entregan`,
    advice:
      'Hearth sigue intentándolo y, cuando lo logre, avisará de lo que siga mal. Revisa su dirección y su contraseña.',
  },
  UpdateRolledBack: {
    state: 'no se pudo actualizar',
    title: (name) => `La actualización de ${name} no funcionó`,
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
  UpdateBlocked: {
    state: 'no se actualizó',
    advice: 'Hearth detuvo la actualización antes de que cambiara ningún dato. Puedes seguir usando la app.',
  },
  ReachUndecided: {
    state: 'responde a cualquiera',
    title: () => 'Tu hogar responde a cualquiera que llegue a él',
    advice: 'Hearth puede rechazar a los visitantes de internet. Elige eso, salvo que lo uses desde fuera sin una VPN.',
  },
  PortsUnguarded: {
    state: 'podría ser accesible para cualquiera',
    title: () => 'Las carpetas compartidas y los puertos podrían estar abiertos a cualquiera',
    advice: 'Hearth no pudo limitarlos a tu hogar. Comprueba que el programa iptables funciona en este servidor.',
  },
  UpgradeFailed: {
    state: 'no se pudo actualizar',
    title: () => 'Una actualización de Hearth no funcionó',
    advice: 'Hearth volvió a la versión que funcionaba y tus apps siguen en marcha. Instala otra versión.',
  },
  NamespacePaused: {
    state: 'está en pausa',
    title: (name) => `Las reparaciones de ${name} están en pausa`,
    advice: 'Sus apps siguen en marcha, pero no se prepara ni se repara nada hasta que termine la pausa.',
  },
  MachineUnreachable: {
    state: 'está en una máquina que no responde',
    advice:
      'Comprueba la corriente y la red de la máquina. Puede que sus apps sigan en marcha, así que Hearth no las inicia en otra por su cuenta.',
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
    title: () => 'Confirma la nueva dirección del servidor',
    advice: 'Abre los ajustes en la nueva dirección y consérvala; si no, vuelve la anterior.',
  },
  NetworkReverted: {
    state: 'se ha deshecho',
    title: () => 'El servidor vuelve a tener su dirección anterior',
    advice:
      'La nueva dirección no funcionó o no se confirmó a tiempo. Reinténtalo o descarta este aviso en los ajustes.',
  },
};
