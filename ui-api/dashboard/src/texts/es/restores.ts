import type { Translation } from '../translation';

const number = (count: number) => count.toLocaleString('es-ES');

export const restores: Translation['restores'] = {
  thisServer: (name) => `este servidor (${name})`,
  otherServer: (name) => `otro servidor (${name})`,
  from: (time, maker) => `De la copia del ${time}, hecha por ${maker}`,
  passedOver: (count, cause) =>
    `${count === 1 ? 'Se omite una copia más reciente' : `Se omiten ${number(count)} copias más recientes`}: ${cause}`,
  causes: {
    Empty: 'sin archivos',
    OtherInstallation: 'de un servidor distinto',
    OtherObject: 'de otra app o carpeta con este nombre',
    AfterMassChange: 'de después de que cambiaran o desaparecieran casi todos los archivos',
    Damaged: 'con daños',
    FutureDated: 'con fecha futura; comprueba el reloj',
    Incomplete: 'faltan muchos archivos',
  },
  changes: (added, changed, removed) =>
    `nuevos: ${number(added)}, cambiados: ${number(changed)}, eliminados: ${number(removed)}`,
  keptFiles: {
    size: (count, size) =>
      `${count === 1 ? '1 archivo reemplazado ocupa' : `${count} archivos reemplazados ocupan`} ${size}.`,
    keep: 'Conservar archivos',
    discard: 'Eliminar archivos reemplazados',
    discarding: 'Eliminando los archivos reemplazados…',
    title: '¿Eliminar los archivos reemplazados?',
    effect:
      'Se eliminarán definitivamente los archivos que esta restauración conservó con «before-restore» en el nombre. Pueden ser la única versión de los cambios posteriores a la copia de seguridad. No se eliminan los archivos editados o renombrados desde entonces.',
  },
  flaws: {
    isDamaged: 'Dañada',
    isIncomplete: 'Incompleta',
    isFutureDated: 'Con fecha futura; comprueba el reloj',
    isHeld: 'Conservada: la última antes de que cambiaran casi todos los archivos',
  },
  recommended: 'Recomendada',
  diskAbsent: (disk, items) =>
    `El disco ${disk} no está conectado. Hace falta para ${items}. Conéctalo o indica que se ha perdido.`,
  diskUnapproved: (disk, items) => `Aprueba el disco ${disk}. La restauración seguirá entonces con ${items}.`,
  diskNotReady: (disk, items) =>
    `El disco ${disk} no está listo y quizá haya que desbloquearlo. La restauración seguirá después con ${items}.`,
  waitsForFolder: (items) => `La restauración seguirá con ${items} cuando las carpetas estén listas.`,
  waiting: 'El resto espera a un disco o a una carpeta.',
  seeHome: 'Consulta los detalles en Inicio.',
  seeDisks: 'Ver los discos',
  checklist: {
    title: 'Lista de tareas tras la restauración',
    lead: 'Este servidor se restauró desde una copia de seguridad. Cada tarea desaparece cuando se completa.',
    empty: 'No queda nada pendiente de ninguna restauración.',
    restored: 'Este servidor se restauró desde una copia de seguridad.',
    left: (count) => `${count === 1 ? 'Queda 1 tarea pendiente' : `Quedan ${number(count)} tareas pendientes`}.`,
    onlyNotes: 'Consulta qué ha cambiado.',
    open: 'Abrir la lista',
    tasks: 'Pendiente',
    view: 'Ver',
    devices: 'Dispositivos VPN desactivados',
    links: 'Enlaces compartidos desactivados',
    disabled: 'Desactivado tras una restauración',
    disabledHint:
      'Puede que algunos se revocaran después de la copia de seguridad. Reactiva solo los que deban seguir teniendo acceso.',
    owned: (name, owner) => `${name} (${owner})`,
    lastSeen: (date) => `Última conexión: ${date}`,
    expires: (date) => `Caduca: ${date}`,
    onlyOwner: (owner) => `Solo ${owner} puede reactivar este enlace`,
    selectFirst: 'Selecciona al menos una entrada.',
    notAllowed: 'No puedes reactivar algunas de las entradas seleccionadas.',
    enable: 'Reactivar',
    enableEffect: 'Estos volverán a funcionar como antes:',
    remove: 'Eliminar',
    removeEffect: 'Estos se eliminarán:',
    notes: 'Conviene saber',
    dismiss: 'Descartar la lista',
    dismissEffect:
      'Sus tareas y notas dejan de mostrarse. Los problemas abiertos siguen en Inicio, y los dispositivos y enlaces desactivados siguen apareciendo aquí.',
  },
  lost: {
    open: 'Marcar el disco como perdido',
    title: (disk) => `Nueva ubicación para los datos de ${disk}`,
    effect: (items) => `Hearth quita este disco de su configuración y restaura ${items} en la nueva ubicación.`,
    place: 'Nueva ubicación',
    hint: 'Para usar un disco nuevo, añádelo primero en Discos. Si eliges un NAS, las apps van al disco del sistema.',
    otherParts: 'Demás discos del grupo de almacenamiento',
    confirm: 'Restaurar allí',
  },
  awaiting: {
    title: (name) => `${name} aún espera sus archivos`,
    text: 'No se copia hasta que los tenga, para que ninguna copia vacía oculte la buena.',
    restore: 'Elegir una copia',
    giveUp: 'No restaurar',
    question: (name) => `¿Conservar ${name} sin restaurar sus archivos?`,
    effect:
      'Las apps que usan estos archivos se iniciarán sin ellos. Desde ahora se vuelve a copiar. Las copias con sus archivos anteriores podrán caducar.',
  },
};
