import type { Translation } from '../translation';

export const links: Translation['links'] = {
  title: (name: string) => `Enviar un enlace a ${name}`,
  gather: {
    about:
      'La selección se copia aquí en una carpeta nueva, y el enlace lleva a esa carpeta. Los originales se quedan donde están.',
    name: 'Enviado',
    button: 'Copiar y continuar',
  },
  cannotGather:
    'Para enviar varios elementos, Hearth los copia en una carpeta nueva, pero aquí solo puedes leer. Envíalos uno a uno o envía su carpeta.',
  purpose: 'Para qué es el enlace',
  Download: 'Ver y descargar',
  Upload: 'Subir archivos',
  aboutFile: 'Cualquiera que tenga el enlace puede descargar este archivo. No necesita cuenta.',
  aboutFolder:
    'Cualquiera que tenga el enlace puede descargar todo lo de esta carpeta, también lo que se añada después. No necesita cuenta.',
  aboutUpload:
    'Cualquiera que tenga el enlace puede añadir archivos a esta carpeta. No ve nada de ella ni reemplaza nada.',
  lifetime: 'Válido durante',
  forever: 'Sin fecha de fin',
  maxSize: 'Máximo total de subidas',
  password: 'Contraseña (opcional)',
  passwordHint: 'Al menos 8 caracteres. Comunícala por una vía distinta a la del enlace.',
  create: 'Crear el enlace',
  createFailed: 'No se pudo crear el enlace',
  notAllowed:
    'No puedes enviar enlaces a esta carpeta. Un administrador puede permitirlo donde se comparte la carpeta.',
  needsAccount: 'Un enlace pertenece a una persona. Inicia sesión con tu propia cuenta para crear uno.',
  atHome: 'Los enlaces solo funcionan para quienes están en la red de tu casa.',
  askAdmin: 'Un administrador puede permitirlos en internet.',
  allowInternet: 'Permitir enlaces en internet',
  onInternet: 'Los enlaces también funcionan en internet.',
  shownOnce: 'Copia el enlace ahora. Hearth no lo guarda, así que no puede mostrarlo de nuevo.',
  theLink: 'el enlace',
  code: 'El enlace como código para la cámara de un móvil',
  send: 'Enviarlo',
  done: 'Listo',
  empty: 'Aún no hay enlaces',
  emptyHint: 'Selecciona un archivo o una carpeta y envía un enlace a alguien sin cuenta.',
  item: 'Archivo o carpeta',
  of: (name: string) => `Enlace de ${name}`,
  withPassword: 'Con contraseña',
  received: (used: string, most: string) => `Recibido: ${used} de ${most}`,
  visits: 'Visitas',
  ends: 'Termina',
  expired: 'Caducado',
  revoke: 'Revocar',
  revokeAction: (name: string) => `Revocar el enlace a ${name}`,
  revokeText: 'Deja de funcionar de inmediato, también para las transferencias en curso. Los archivos se quedan.',
  mayLink: 'Puede enviar enlaces a personas sin cuenta',
  label: 'Enlaces a archivos',
  theLinks: 'la página de los enlaces',
  warning:
    'Cualquiera en internet que tenga un enlace podrá usarlo, incluidos los que ya existen. Reciben un nombre propio en tu dominio, en el que no responde nada más.',
};
