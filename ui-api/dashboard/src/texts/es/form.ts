import type { Translation } from '../translation';

const part = { label: 'Servicio', hint: 'Déjalo vacío para el servicio principal.' };

export const form: Translation['form'] = {
  add: 'Añadir',
  remove: 'Quitar',
  item: (name, number) => `${name} ${number}`,
  choose: 'Elige una opción',
  automatic: 'Automático',
  required: 'Obligatorio',
  onlyAsText: (name) => `Edita «${name}» en la vista YAML.`,
  app: {
    'spec.permissions.internet': {
      label: 'Permitir acceso a internet',
      hint: 'Si lo desactivas, la app sigue accesible en la red local, pero no puede conectarse a internet.',
    },
    'spec.permissions.folders': { label: 'Carpetas', item: 'Carpeta', hint: 'De tus archivos, solo ve estos.' },
    'spec.permissions.folders.folder': { label: 'Carpeta compartida', hint: 'Por ejemplo, media o media/movies.' },
    'spec.permissions.folders.path': { label: 'Ruta en el contenedor', hint: 'Por ejemplo, /media.' },
    'spec.permissions.folders.access': {
      label: 'Nivel de acceso',
      options: { Read: 'Solo lectura', Write: 'Lectura, escritura y eliminación' },
    },
    'spec.permissions.folders.service': part,
    'spec.permissions.ports': {
      label: 'Puertos',
      item: 'Puerto',
      hint: 'Para servidores de juegos y similares. Una interfaz web no necesita un puerto publicado.',
    },
    'spec.permissions.ports.name': { label: 'Nombre del puerto', hint: 'Una palabra, por ejemplo juego.' },
    'spec.permissions.ports.containerPort': { label: 'Puerto del contenedor' },
    'spec.permissions.ports.hostPort': { label: 'Puerto del host' },
    'spec.permissions.ports.protocol': { label: 'Protocolo' },
    'spec.permissions.ports.address': {
      label: 'Escuchar en',
      options: { All: 'Todas las direcciones IP', Lan: 'Solo direcciones locales' },
    },
    'spec.permissions.ports.reach': {
      label: 'Permitir conexiones desde',
      hint: 'Si no eliges nada, solo los dispositivos de tu red local.',
      options: { Home: 'Solo la red local', Everybody: 'Cualquier lugar, incluido internet' },
    },
    'spec.permissions.ports.service': part,
    'spec.permissions.devices': {
      label: 'Dispositivos',
      item: 'Dispositivo',
      hint: 'La app se reinicia cuando vuelves a conectar un dispositivo.',
    },
    'spec.permissions.devices.path': { label: 'Ruta del dispositivo', hint: 'Para la GPU, usa /dev/dri.' },
    'spec.permissions.devices.service': part,
    'spec.permissions.devices.optional': {
      label: 'Mientras esté desconectado',
      hint: 'En automático decide el paquete de la app. Sin paquete, la app se detiene.',
      options: { true: 'Funcionar sin el dispositivo', false: 'Detener la app' },
    },
    'spec.permissions.apps': { label: 'Acceso a otras apps', item: 'App' },
    'spec.permissions.capabilities': { label: 'Capacidades de Linux', item: 'Capacidad' },
    'spec.permissions.capabilities.name': {
      label: 'La app puede',
      options: {
        NET_ADMIN: 'Gestionar su red (NET_ADMIN)',
        NET_RAW: 'Enviar paquetes sin procesar (NET_RAW)',
        SYS_CHROOT: 'Usar chroot (SYS_CHROOT)',
        SYS_NICE: 'Aumentar su prioridad (SYS_NICE)',
      },
    },
    'spec.permissions.capabilities.service': part,
    'spec.permissions.mail': {
      label: 'Permitir enviar correo por tu servidor SMTP',
      hint: 'La app recibe la contraseña de la cuenta SMTP. El servidor se configura en Ajustes.',
    },
    'spec.permissions.lan': {
      label: 'Permitir acceso a la red local',
      hint: 'La app podrá conectarse a tu router, NAS, cámaras y otros dispositivos, y a los servicios de este servidor.',
    },
    'spec.permissions.hostNetwork': {
      label: 'Usar la red del host',
      hint: 'Así encuentra por sí sola los dispositivos de casa, pero también llega a todas las demás apps y a sus bases de datos.',
    },
    'spec.webPort': {
      label: 'Puerto del host para la interfaz web',
      hint: 'Para dispositivos que no resuelven el nombre de host. Déjalo vacío para asignarlo automáticamente.',
    },
    'spec.access': { label: 'Acceso' },
    'spec.access.who': { label: 'Acceso' },
    'spec.access.people': { label: 'Usuarios con acceso' },
    'spec.access.setup': { label: 'Configuración inicial' },
    'spec.access.setup.by': { label: 'Configuración asignada a' },
    'spec.access.setup.done': { label: 'Configuración completada' },
    'spec.access.publicPaths': {
      label: 'Rutas sin inicio de sesión',
      item: 'Ruta',
      hint: 'Por ejemplo, /share, con todo lo que contiene.',
    },
    'spec.hostNames': {
      label: 'Nombres de host adicionales',
      item: 'Nombre de host',
      hint: 'Por ejemplo, cine.home.arpa. El DNS de tu router debe apuntarlos a este servidor.',
    },
    'spec.mainPort': {
      label: 'Puerto de la interfaz web',
      hint: 'El puerto en el que escucha la app dentro de su contenedor.',
    },
    'spec.healthDeadlineSeconds': {
      label: 'Tiempo límite de inicio (segundos)',
      hint: 'Pasado ese tiempo, Hearth avisa de un problema.',
    },
    'spec.migrationDeadlineSeconds': {
      label: 'Tiempo límite de migración (segundos)',
      hint: 'Pasado ese tiempo, Hearth vuelve a la versión anterior.',
    },
    'spec.updates': { label: 'Actualizaciones automáticas' },
    'spec.updates.policy': { label: 'Actualizaciones automáticas' },
    'spec.updates.minimumAgeDays': { label: 'Periodo de espera (días)' },
    'spec.updates.tryOnCopy': { label: 'Probar primero las actualizaciones en una copia' },
    'spec.updates.window.start': { label: 'No actualizar antes de las' },
    'spec.updates.window.end': { label: 'No actualizar después de las' },
    'spec.data': { label: 'Datos al actualizar' },
    'spec.imagePullSecrets': { label: 'Credenciales del registro' },
    'spec.backup.mode': {
      label: 'Modo de copia de seguridad',
      hint: 'Congelar evita un reinicio, pero la copia no incluye lo que la app solo guarda al cerrarse.',
      options: { Stop: 'Detener la app', Freeze: 'Congelar la app (sin reinicio)' },
    },
    'spec.dataPolicy': {
      label: 'Cuando quites la app',
      options: { Retain: 'Conservar sus datos', Delete: 'Eliminar sus datos' },
    },
    'spec.driftPolicy': {
      label: 'Si se cambia fuera de Hearth',
      options: { Enforce: 'Revertir automáticamente', Report: 'Solo avisar' },
    },
  },
};
