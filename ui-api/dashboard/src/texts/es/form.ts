import type { Translation } from '../translation';

const part = { label: 'Para qué parte', hint: 'Si lo dejas vacío, es la parte principal.' };

export const form: Translation['form'] = {
  add: 'Añadir',
  remove: 'Quitar',
  item: (name, number) => `${name} ${number}`,
  choose: 'Elige una opción',
  automatic: 'Automático',
  required: 'Obligatorio',
  onlyAsText: (name) => `«${name}» se puede cambiar como texto.`,
  app: {
    'spec.permissions.internet': {
      label: 'Puede usar internet',
      hint: 'Sin esto, la app sigue funcionando en casa, pero no puede cargar nada de fuera.',
    },
    'spec.permissions.folders': { label: 'Carpetas', item: 'Carpeta', hint: 'De tus archivos, solo ve estos.' },
    'spec.permissions.folders.folder': { label: 'Tu carpeta', hint: 'Por ejemplo, media o media/movies.' },
    'spec.permissions.folders.path': { label: 'Dónde la encuentra la app', hint: 'Por ejemplo, /media.' },
    'spec.permissions.folders.access': {
      label: 'Qué puede hacer',
      options: { Read: 'Solo leer', Write: 'Leer, cambiar y eliminar' },
    },
    'spec.permissions.folders.service': part,
    'spec.permissions.ports': {
      label: 'Puertos',
      item: 'Puerto',
      hint: 'Para juegos y cosas así. Las páginas web no los necesitan.',
    },
    'spec.permissions.ports.name': { label: 'Para qué es', hint: 'Una palabra, por ejemplo juego.' },
    'spec.permissions.ports.containerPort': { label: 'Puerto en la app' },
    'spec.permissions.ports.hostPort': { label: 'Puerto en este servidor' },
    'spec.permissions.ports.protocol': { label: 'Protocolo' },
    'spec.permissions.ports.address': {
      label: 'Direcciones de este servidor',
      options: { All: 'Todas', Lan: 'Solo las de tu red' },
    },
    'spec.permissions.ports.reach': {
      label: 'Quién puede conectarse',
      hint: 'Si no eliges nada, cualquiera que llegue a este servidor.',
      options: { Home: 'Solo dispositivos en casa', Everybody: 'Todos, también desde internet' },
    },
    'spec.permissions.ports.service': part,
    'spec.permissions.devices': {
      label: 'Dispositivos',
      item: 'Dispositivo',
      hint: 'La app espera mientras alguno esté desconectado.',
    },
    'spec.permissions.devices.path': { label: 'Ruta del dispositivo', hint: 'El chip gráfico es /dev/dri.' },
    'spec.permissions.devices.service': part,
    'spec.permissions.apps': { label: 'Otras apps a las que puede conectarse', item: 'App' },
    'spec.permissions.capabilities': { label: 'Permisos especiales', item: 'Permiso' },
    'spec.permissions.capabilities.name': {
      label: 'Puede',
      options: {
        NET_ADMIN: 'Gestionar su red (NET_ADMIN)',
        NET_RAW: 'Enviar paquetes sin procesar (NET_RAW)',
        SYS_CHROOT: 'Aislar sus programas (SYS_CHROOT)',
        SYS_NICE: 'Tener prioridad (SYS_NICE)',
      },
    },
    'spec.permissions.capabilities.service': part,
    'spec.permissions.mail': {
      label: 'Puede enviar correo a través de tu servidor de correo',
      hint: 'Entonces conoce la contraseña de esa cuenta de correo. El servidor se indica en los ajustes.',
    },
    'spec.permissions.hostNetwork': {
      label: 'Comparte la red de este servidor',
      hint: 'Así encuentra por sí sola los dispositivos de casa, pero también llega a todas las demás apps y a sus bases de datos.',
    },
    'spec.webPort': {
      label: 'Puerto de sus páginas',
      hint: 'Para dispositivos que no encuentran su nombre. Si lo dejas vacío, Hearth elige uno.',
    },
    'spec.access': { label: 'Quién puede abrirla' },
    'spec.access.who': { label: 'Quién puede abrirla' },
    'spec.access.people': { label: 'Personas que pueden abrirla' },
    'spec.access.setup': { label: 'Configuración inicial' },
    'spec.access.setup.by': { label: 'Quién la configura' },
    'spec.access.setup.done': { label: 'Ya está configurada' },
    'spec.access.publicPaths': {
      label: 'Páginas que no piden iniciar sesión',
      item: 'Ruta',
      hint: 'Por ejemplo, /share, con todo lo que contiene.',
    },
    'spec.hostNames': {
      label: 'Más direcciones',
      item: 'Dirección',
      hint: 'Por ejemplo, cine.home.arpa. Tu router tiene que dirigirlas a este servidor.',
    },
    'spec.healthDeadlineSeconds': {
      label: 'Segundos que puede tardar en iniciarse',
      hint: 'Pasado ese tiempo, Hearth avisa de un problema.',
    },
    'spec.migrationDeadlineSeconds': {
      label: 'Segundos que puede tardar una actualización en convertir sus datos',
      hint: 'Pasado ese tiempo, Hearth vuelve a la versión anterior.',
    },
    'spec.updates': { label: 'Actualizaciones automáticas' },
    'spec.updates.policy': { label: 'Actualizaciones automáticas' },
    'spec.updates.window.start': { label: 'No actualizar antes de las' },
    'spec.updates.window.end': { label: 'No actualizar después de las' },
    'spec.data': { label: 'Sus datos al actualizar' },
    'spec.imagePullSecrets': { label: 'Descargas privadas' },
    'spec.dataPolicy': {
      label: 'Cuando quites la app',
      options: { Retain: 'Conservar sus datos', Delete: 'Eliminar sus datos' },
    },
    'spec.driftPolicy': {
      label: 'Cuando otra cosa la cambie',
      options: { Enforce: 'Revertir el cambio', Report: 'Solo avisarme' },
    },
  },
};
