import type { Translation } from '../translation';

export const remedies: Translation['remedies'] = {
  places: {
    changes: 'Compara los últimos cambios de la app y de sus archivos, y reviértelos.',
    registry: 'Inicia sesión en el registro si la imagen es privada.',
    startup: 'Dale más tiempo a la app para iniciarse.',
    updateLogs: 'Consulta lo que registró la nueva versión antes de revertirse.',
    waitingUpdate: 'Revisa e instala la actualización pendiente.',
    usage: 'Consulta qué apps usan más recursos.',
    store: 'Vuelve a iniciar la importación.',
    notifications: 'Edita el canal y envía una notificación de prueba.',
    restart: 'Reinicia el servidor si el problema continúa.',
  },
  port: {
    one: (ports) => `La app escucha en el puerto ${ports}. ¿Usar ese puerto?`,
    several: (ports) => `La app escucha en los puertos ${ports}. ¿Cuál debe usar Hearth?`,
  },
  fileEdit: {
    edited: (file) => `editó ${file}`,
    created: (file) => `creó ${file}`,
    uploaded: (file) => `subió ${file}`,
    deleted: (file) => `eliminó ${file}`,
    moved: (file, target) => `movió ${file} a ${target}`,
    what: 'El archivo',
    compared: 'Versión anterior comparada con el archivo actual:',
    older: 'Hearth solo conserva la versión anterior a la última edición de cada archivo.',
    noPrevious: 'Este archivo no tiene una versión anterior.',
    same: 'El archivo ya coincide con su versión anterior.',
    open: 'Abrir en el editor',
    revert: 'Revertir',
    title: (file) => `¿Revertir ${file}?`,
    text: 'Se aplicarán estos cambios al archivo. Después podrás deshacerlos en Cambios.',
    andRestart: 'Revertir y reiniciar',
    failed: 'No se pudo revertir el archivo',
  },
  updateLogs: {
    view: 'Ver registros de la actualización',
    title: 'Registros de la actualización fallida',
    hint: 'Las últimas líneas de cada servicio antes de la reversión. Se conservan hasta la próxima actualización.',
  },
  approvalPassword: {
    own: 'Restablecer tu contraseña de inicio de sesión no cambia tu contraseña de aprobación. Introduce tu contraseña anterior o define una nueva contraseña de aprobación con este comando en el servidor:',
    other:
      'Restablecer la contraseña no cambia la contraseña de aprobación de este administrador. Para sustituir una contraseña de aprobación olvidada, ejecuta este comando en el servidor:',
  },
  hideProgress: 'Ocultar el progreso',
};
