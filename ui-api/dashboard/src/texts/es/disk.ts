import type { Translation } from '../translation';

export const disk: Translation['disk'] = {
  title: 'Qué ocupa el espacio',
  what: 'Tamaños',
  measure: 'Medir',
  again: 'Volver a medir',
  measuring: 'Midiendo',
  free: (free, total) => `Espacio libre: ${free} de ${total}.`,
  freeable: (size) => `Las copias y las apps quitadas ocupan ${size}, que puedes liberar.`,
  byPerson: (sizes) => `Por persona: ${sizes}.`,
  atLeast: (size) => `al menos ${size}`,
  columns: { name: 'Qué', size: 'Tamaño', remedy: 'Para liberar espacio' },
  kinds: {
    AppData: { title: (name) => `Datos de ${name}`, remedy: 'Elimina archivos en la app, o quítala' },
    Snapshots: { title: (name) => `Copias de ${name} previas a actualizaciones`, remedy: 'Elimina copias' },
    RemovedApp: {
      title: (name) => `Datos de la app quitada ${name}`,
      remedy: 'Recupérala y luego quítala con sus datos',
    },
    BackupCopy: {
      title: (name) => `Duplicado de ${name} para las copias de seguridad`,
      remedy: 'La próxima copia de seguridad lo elimina si falta espacio',
    },
    Folder: { title: (name) => `Carpeta ${name}`, remedy: 'Conéctate a ella, elimina archivos y vacía su papelera' },
  },
  other: 'El sistema, los programas de las apps y Hearth',
  showAll: 'Mostrar todos los tamaños',
};
