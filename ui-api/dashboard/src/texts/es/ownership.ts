import type { Translation } from '../translation';

export const ownership: Translation['ownership'] = {
  inFolder: (file) => `${file} en la carpeta de manifiestos`,
  inGit: (file, source) => `${file} en la fuente Git ${source}`,
  managedBy: (origin) => `Gestionado por ${origin}.`,
  objectManagedBy: (name, origin) => `${name} se gestiona con ${origin}.`,
  editThere: 'Haz los cambios permanentes en ese archivo.',
  willBeReverted: 'Este cambio se revertirá',
  reverted: (fields) => `Hearth revierte los cambios directos en: ${fields}. Edita el archivo en su lugar.`,
  recreated: 'Hearth vuelve a crear el recurso si lo eliminas. Quítalo del archivo en su lugar.',
  overridden: 'Tu restricción se mantiene como anulación hasta que el archivo coincida o un administrador la quite.',
  continueAnyway: 'Continuar de todos modos',
  cancel: 'Cancelar',
  canceled: (file) => `No se ha cambiado nada. Edita ${file} en su lugar.`,
  overrides: 'Anulaciones',
  override: (name, description) => `${name}: ${description}`,
  holds: (origin) => `Prevalece sobre ${origin} hasta que el archivo coincida.`,
  setBy: (name) => `Establecida por ${name},`,
  clear: 'Quitar anulación',
  clearEffect: (origin) =>
    `Hearth vuelve a aplicar ${origin}. Esto puede iniciar una app, devolver el acceso a usuarios o volver a crear un recurso eliminado.`,
  clearFailed: 'No se pudo quitar la anulación',
  version: {
    differs: (declared, running) => `El archivo declara ${declared}, pero está instalada ${running}`,
    rollBack: (declared) => `Revertir a ${declared}`,
    waiting: 'Estos cambios esperan a la versión retenida:',
    rollbackHint:
      'Puede que la versión anterior no funcione con los datos actuales. Al revertir se restauran los datos de antes de la actualización.',
    retryHint: (running) => `La versión declarada está retenida. Reinténtalo o declara ${running} en el archivo.`,
  },
};
