/** Sentences of the server in Spanish. A language model translated them. */
import type { Sentences } from '../server';

export const es: Sentences = {
  // What an app may do.
  'It can {phrase}.': 'Puede {phrase}.',
  'Its service {name} can {phrase}.': 'Su servicio {name} puede {phrase}.',
  '{phrase} That includes all traffic of this machine and its apps.':
    '{phrase} Eso incluye todo el tráfico de este servidor y de sus apps.',
  'It shares the network of this machine, so it can open ports and reach every other app and its database.':
    'Comparte la red de este servidor, así que puede abrir puertos y llegar a todas las demás apps y a sus bases de datos.',
  'call the app {name}': 'llamar a la app {name}',
  'reach the internet': 'acceder a internet',
  'be reached at port {port} by {phrase}': 'recibir en el puerto {port} conexiones de {phrase}',
  'devices at home only': 'dispositivos de casa, y solo de ellos',
  'devices at home': 'dispositivos de casa',
  'everybody who reaches this machine, also from the internet':
    'cualquiera que llegue a este servidor, también desde internet',
  'every device that reaches this machine': 'cualquier dispositivo que llegue a este servidor',
  'read the files in the folder {name}': 'leer los archivos de la carpeta {name}',
  'read, change and delete the files in the folder {name}': 'leer, cambiar y borrar los archivos de la carpeta {name}',
  'use a serial device, such as a radio stick ({name})':
    'usar un dispositivo serie, como un adaptador de radio ({name})',
  'use the graphics chip ({name})': 'usar el chip gráfico ({name})',
  'use a chip for machine learning ({name})': 'usar un chip de aprendizaje automático ({name})',
  'use a camera or another video device ({name})': 'usar una cámara u otro dispositivo de vídeo ({name})',
  'use speakers and microphones ({name})': 'usar altavoces y micrófonos ({name})',
  'control USB devices, including disks ({name})': 'controlar dispositivos USB, incluidos los discos ({name})',
  'create VPN tunnels ({name})': 'crear túneles VPN ({name})',
  'use a device ({name})': 'usar un dispositivo ({name})',
  'change the addresses, routes and firewall of the network it uses ({name})':
    'cambiar las direcciones, las rutas y el cortafuegos de la red que usa ({name})',
  'send and read raw network packets, as ping does ({name})':
    'enviar y leer paquetes de red sin procesar, como hace ping ({name})',
  'confine its programs to a directory, as an SSH server does ({name})':
    'confinar sus programas a un directorio, como hace un servidor SSH ({name})',
  'give its programs priority over others ({name})': 'dar prioridad a sus programas sobre otros ({name})',
  'use a privilege of Linux ({name})': 'usar un privilegio de Linux ({name})',
  // The descriptions of the folders that Hearth creates.
  'Movies, series, music and downloads': 'Películas, series, música y descargas',
  'Photos and home videos': 'Fotos y vídeos caseros',
  'Documents and scans': 'Documentos y escaneos',
  'Personal files': 'Archivos personales',

  // What an admin approves.
  'Apps and shares can be given everything in {path}.':
    'Las apps y las carpetas compartidas pueden recibir todo lo que hay en {path}.',
  'All data, with all accounts and their passwords, is backed up to {place}.':
    'Todos los datos, con todas las cuentas y sus contraseñas, se copian en {place}.',
  'People and their passwords are restored from the backup target {name}.':
    'Las personas y sus contraseñas se restauran desde la copia en {name}.',
  'The file system {name} is mounted, and apps and shares can be given everything on it.':
    'Se monta el sistema de archivos {name}, y las apps y las carpetas compartidas pueden recibir todo su contenido.',
  'Everything on {drives} is erased, which cannot be undone.':
    'Se borra todo lo que hay en {drives}, y no se puede deshacer.',
  'Devices that people add reach apps and shares from anywhere, through UDP port {port} and the network {network}.':
    'Los dispositivos añadidos llegan a las apps y a las carpetas compartidas desde cualquier lugar, por el puerto UDP {port} y la red {network}.',
  'This machine gets an address from the router on {name}.': 'Este servidor recibe una dirección del router en {name}.',
  'This machine gets the address {address} on {name}, with the router {router} and the name server {servers}.':
    'Este servidor recibe la dirección {address} en {name}, con el router {router} y el servidor de nombres {servers}.',
  'The new address was not confirmed, so the machine has its former address': 'No se confirmó la nueva dirección',
  'Another device has the address {address}, so the machine has its former address':
    'Otro dispositivo tiene la dirección {address}',
  'The router is asked to open UDP port {port} to the internet.':
    'Se pide al router que abra el puerto UDP {port} a internet.',
  'This machine joins a network at {server}. Every device in it reaches the machine as if it were at home.':
    'Este servidor se une a una red en {server}. Todos sus dispositivos llegan a él como si estuvieran en casa.',
  'TCP port {port} answers the internet, and everybody with its code can store backups here.':
    'El puerto TCP {port} responde a internet, y cualquiera que tenga su código puede guardar copias aquí.',
  // Plans of installations and updates.
  'Only an admin can allow it': 'Solo un administrador puede permitirlo',
  'There is no folder called {name} yet': 'Aún no hay ninguna carpeta {name}',
  'It may not start, because one of its ports is in use.':
    'Puede que la app no arranque, porque uno de sus puertos está ocupado.',
  'It does not start until there is a folder called {name}.': 'La app no arranca hasta que haya una carpeta {name}.',
  'It does not start until the device {name} is plugged in.':
    'La app no arranca hasta que se conecte el dispositivo {name}.',
  'It gets port {free}, because {name} uses port {port}. Devices that expect port {same} do not reach this app.':
    'La app recibe el puerto {free}, porque {name} usa el puerto {port}. Los dispositivos que esperan el puerto {same} no llegan a esta app.',
  'This machine has no such device; the app would wait for it':
    'Este servidor no tiene ese dispositivo; la app lo esperaría',
  'Devices that expect port {port} reach {name} instead':
    'Los dispositivos que esperan el puerto {port} llegan a {name} en su lugar',
  'It will probably not work without this permission: {phrase}': 'Probablemente no funcione sin este permiso: {phrase}',
  'Requested, but not in its permissions: {phrase}': 'Solicitado, pero no permitido: {phrase}',
  '{reason}: no such device is plugged in. An admin can add one later.':
    '{reason}: no hay ningún dispositivo así conectado. Un administrador puede añadirlo más tarde.',
  'It continues with the data and passwords of the removed app {name}. Choose another name to start empty.':
    'Continúa con los datos y las contraseñas de la app quitada {name}. Elige otro nombre para empezar de cero.',
  'It starts empty. The data of another removed app called {name} is kept, but not used.':
    'Empieza vacía. Los datos de otra app quitada llamada {name} se conservan, pero no se usan.',
  'People who may open it sign in to it with their Hearth account.':
    'Quien puede abrirla inicia sesión en ella con su cuenta de Hearth.',
  'It has no sign-in: everybody in your network can open it.':
    'No tiene inicio de sesión: cualquiera en tu red puede abrirla.',
  'Its first visitor becomes its administrator, so Hearth lets only {phrase} open it until you confirm that it is set up.':
    'Su primer visitante se convierte en su administrador, así que Hearth solo permite abrirla {phrase} hasta que confirmes que está configurada.',
  you: 'a ti',
  admins: 'a los administradores',
  'Its setup is not protected: its pages also answer at a port of this machine, where the first visitor becomes its administrator. Set it up as soon as it runs.':
    'Su configuración no está protegida: sus páginas también responden en un puerto de este servidor, donde el primer visitante se convierte en su administrador. Configúrala en cuanto funcione.',
  'It uses the network of this machine, where everybody in your network reaches it without signing in to Hearth.':
    'Usa la red de este servidor, donde cualquiera en tu red llega a ella sin iniciar sesión en Hearth.',
  'It has ports of this machine, where everybody in your network reaches it without signing in to Hearth.':
    'Tiene puertos de este servidor, donde cualquiera en tu red llega a ella sin iniciar sesión en Hearth.',
  'Existing accounts keep their passwords. The password that Hearth generates is only for a first account.':
    'Las cuentas existentes conservan su contraseña. La que genera Hearth es solo para una primera cuenta.',
  'It gets its own database on the {engine} that apps share. That is part of its backups.':
    'Recibe su propia base de datos en el {engine} que comparten las apps. Forma parte de sus copias de seguridad.',
  'The original is stopped, and its data is kept. If the app does not work, the original runs again.':
    'El original se detiene y sus datos se conservan. Si la app no funciona, el original vuelve a ejecutarse.',
  'That version may not understand the present data, which is copied first.':
    'Puede que esa versión no entienda los datos actuales, que se copian antes.',
  'The update in progress is cancelled, and its changes are undone.':
    'La actualización en curso se cancela y sus cambios se deshacen.',
  'A version that is held back is skipped. Later ones are offered again.':
    'Se omite una versión retenida. Las posteriores se vuelven a ofrecer.',
  'The app is stopped. The new version is tested when you start it.':
    'La app está detenida. La versión nueva se prueba cuando la inicies.',
  // Refused names, passwords and codes.
  'the password must have at least {count} characters': 'La contraseña debe tener al menos {count} caracteres',
  'the password must have at most {count} bytes': 'La contraseña puede tener como máximo {count} bytes',
  'this is not your password': 'Esta no es tu contraseña',
  'this is not the code that the server shows; `hearth dashboard` prints it again':
    'Este no es el código que muestra el servidor; «hearth dashboard» lo vuelve a mostrar',
  "this is not the code that the app should show now; if it keeps failing, compare your clock with the server's, which says {time} UTC":
    'Este no es el código que la app debería mostrar ahora. Si sigue fallando, compara tu reloj con el del servidor, que marca las {time} UTC',
  'this key does not open the backups': 'Esta clave no abre las copias de seguridad',
  'the server has an account of this name already; choose another':
    'El servidor ya tiene una cuenta con este nombre; elige otro',
  'somebody has this name already; choose another': 'Alguien ya tiene este nombre; elige otro',
  '{name} is reserved; choose another name': '{name} está reservado; elige otro nombre',
  '{name} must start with a letter and have at most {count} characters':
    '{name} debe empezar por una letra y tener como máximo {count} caracteres',
  '{name} contains {letter}; only a-z, 0-9 and - are allowed':
    '{name} contiene {letter}; solo se permiten a-z, 0-9 y -',
  'must not be empty': 'No puede estar vacío',
  'must be one line of at most {count} characters, without a colon':
    'Debe ser una línea de {count} caracteres como máximo, sin dos puntos',
  'there is no app at this address that you may open': 'En esta dirección no hay ninguna app que puedas abrir',
  // Issues that a check of the machine finds.
  'The disk at {place} is full': 'El disco de {place} está lleno',
  'The disk at {place} is running out of space': 'El disco de {place} se está quedando sin espacio',
  'The disk at {place} will soon be full': 'El disco de {place} se llenará pronto',
  'The disk at {place} is read-only': 'El disco de {place} es de solo lectura',
  'The disk {name} is full': 'El disco {name} está lleno',
  'The disk {name} is running out of space': 'El disco {name} se está quedando sin espacio',
  'The disk {name} will soon be full': 'El disco {name} se llenará pronto',
  'The disk {name} is read-only': 'El disco {name} es de solo lectura',
  "Docker's disk is full": 'El disco de Docker está lleno',
  "Docker's disk is running out of space": 'El disco de Docker se está quedando sin espacio',
  "The disk with Hearth's data is read-only": 'El disco con los datos de Hearth es de solo lectura',
  "The system's disk is read-only": 'El disco del sistema es de solo lectura',
  'A drive is about to fail': 'Una unidad está a punto de fallar',
  'A drive has refused to write': 'Una unidad no ha podido escribir',
  'A drive shows signs of damage': 'Una unidad muestra señales de daño',
  'A damaged drive has disappeared': 'Ha desaparecido una unidad dañada',
  'A pool has lost a disk': 'Un grupo de discos ha perdido un disco',
  'The machine is short of memory': 'Al servidor le falta memoria',
  'The clock is wrong': 'El reloj no está en hora',
  'The clock is not set automatically': 'El reloj no se ajusta automáticamente',
  'The machine has no network': 'El servidor no tiene red',
  "The server's certificate cannot be used": 'El certificado del servidor no se puede usar',
  "The server's certificate needs renewing": 'Hay que renovar el certificado del servidor',
  "Other accounts can read the server's keys": 'Otras cuentas pueden leer las claves del servidor',
  'No admin can sign in': 'Ningún administrador puede iniciar sesión',
  "A member's setting needs your review": 'Hay que revisar un ajuste de un miembro',
  'Hearth cannot copy its store': 'Hearth no puede copiar sus propios datos',
  'The folder of manifests has errors': 'La carpeta de archivos de configuración tiene errores',
  'Hearth waits for a decision': 'Hearth espera una decisión',
  'The machine cannot be checked': 'No se puede comprobar el servidor',
  'The firewall keeps other devices out': 'El cortafuegos bloquea a los demás dispositivos',
  'Hearth could not update itself': 'Hearth no ha podido actualizarse',
  'Hearth cannot look for updates': 'Hearth no puede buscar actualizaciones',
  'A new version of Hearth is available': 'Hay una versión nueva de Hearth',
  'Security updates are available': 'Hay actualizaciones de seguridad',
  'The machine needs a restart': 'Hay que reiniciar el servidor',
  // The most common titles of solved issues.
  '{name} has too little memory': '{name} tiene poca memoria',
  '{name} keeps crashing': '{name} falla una y otra vez',
  '{name} does not work': '{name} no funciona',
  '{name} needs you': '{name} te necesita',
  '{name} has a problem': '{name} tiene un problema',
  '{name} waits for an approval': '{name} espera una aprobación',
  'The update of {name} has failed and was undone': 'La actualización de {name} falló y se deshizo',
  'The backup to {name} has failed': 'La copia de seguridad en {name} falló',
  'The backup to {name} is overdue': 'La copia de seguridad en {name} está atrasada',
  'Backups cannot reach {name}': 'Las copias de seguridad no llegan a {name}',
  'The disk {name} is missing': 'Falta el disco {name}',
  'The disk is full': 'El disco está lleno',
  'The disk is running out of space': 'El disco se está quedando sin espacio',
  'No backup has it': 'No está en ninguna copia de seguridad',
  'a backup that was shown cannot be read any more, so nothing was restored; begin again':
    'una de las copias de seguridad mostradas ya no se puede leer, así que no se ha restaurado nada; empieza de nuevo',
  'The machine {name} does not answer': 'La máquina {name} no responde',
  '{phrase} (on {name})': '{phrase} (en {name})',
  'The target {name} may have newer backups, but cannot be read: {cause}':
    'El destino {name} puede tener copias más recientes, pero no se puede leer: {cause}',
  'A removed app of this name has left its data on the machine {name}. Choose that one to continue with it.':
    'Una app quitada con este nombre dejó sus datos en la máquina {name}. Elígela para seguir con ellos.',
  'remote access is off; an admin must turn it on first':
    'El acceso remoto está desactivado; un administrador debe activarlo primero',
  'Waiting for the machine {name}, which does not answer': 'Esperando a la máquina {name}, que no responde',
  'Waiting to clean up on the machine {name}, which does not answer. If it is lost, run {command}':
    'Esperando para limpiar la máquina {name}, que no responde. Si se ha perdido, ejecuta {command}',
  'The machine {name} still has the original of {item}. Only a recovery to that machine uses it, if it is complete and newer than the backup':
    'La máquina {name} aún tiene el original de {item}. Solo se usa al restaurar en esa máquina, si está completo y es más reciente que la copia de seguridad',
  'Waiting for another move': 'Esperando a que termine otro traslado',
  'The machine {name} stopped answering': 'La máquina {name} dejó de responder',
  'It did not start on {name}: {cause}': 'No se inició en {name}: {cause}',
  'The device {path} is not on {name}; plug it in there, or remove it from the app':
    'El dispositivo {path} no está en {name}; conéctalo allí o quítalo de la app',
  'The machine {name} has no room for another {size} and a reserve; free some space, or choose another disk':
    'La máquina {name} no tiene espacio para {size} más y una reserva; libera espacio o elige otro disco',
  'Docker does not answer': 'Docker no responde',
  'Apps cannot be opened': 'No se pueden abrir las apps',
  'Repairs are paused': 'Las reparaciones están en pausa',
};
