import type { Translation } from '../translation';

const count = (value: number) => value.toLocaleString('es-ES');

export const safety: Translation['safety'] = {
  unknown: 'El estado de las copias no está disponible ahora.',
  itemUnknown: 'Estado de la copia desconocido',
  sentences: {
    Safe: 'Todo tiene copia de seguridad.',
    OutsideVolumes: 'Hay datos de apps fuera de sus volúmenes que no tienen copia de seguridad.',
    UnknownHardware: 'Hearth no puede saber si la copia está en otro disco.',
    Overdue: 'Una copia de seguridad está atrasada.',
    Changed: 'Han cambiado o desaparecido muchos más archivos de lo normal.',
    Pending: 'Algunos elementos esperan su primera copia.',
    Undecided: 'Una carpeta del NAS no tiene copia de seguridad.',
    SameHardware: 'Hay datos en el mismo disco que su copia.',
    TestFailed: 'Una prueba de restauración ha fallado.',
    Unusable: 'Un destino de copias no funciona.',
    Disconnected: 'Un disco de copias no está conectado.',
    Missing: 'Falta una copia de seguridad.',
    Damaged: 'Una copia de seguridad está dañada.',
    NoBackup: 'No todo tiene copia de seguridad.',
  },
  ratings: {
    Safe: 'Con copia de seguridad',
    OutsideVolumes: 'Algunos datos sin copia',
    UnknownHardware: 'Copia quizá en el mismo disco',
    Overdue: 'Copia atrasada',
    Changed: 'Muchos archivos cambiaron o desaparecieron',
    Pending: 'A la espera de la primera copia',
    Undecided: 'Sin copia, falta decidir',
    SameHardware: 'Copia en el mismo disco',
    TestFailed: 'Prueba de restauración fallida',
    Unusable: 'El destino de copias no funciona',
    Disconnected: 'Disco de copias no conectado',
    Missing: 'Falta la copia',
    Damaged: 'Copia dañada',
    NoBackup: 'Sin copia de seguridad',
    Excluded: 'Fuera de las copias de seguridad',
  },
  backedUp: (ago) => `Copia hecha ${ago}`,
  pair: (label, value) => `${label}: ${value}`,
  listTitle: 'Contenido de las copias',
  dataOn: (drives) => `Datos en: ${drives}`,
  onNas: {
    question: '¿Copiar esta carpeta del NAS?',
    undecided:
      'Hay apps o usuarios que pueden guardar archivos en esta carpeta del NAS, y Hearth no la copia. Si la incluyes, también se copian los archivos que ya tiene, así que comprueba que el destino tenga espacio suficiente. Exclúyela si el NAS tiene sus propias copias.',
    later: 'Decidir más tarde',
    notRequested: 'Estos archivos ya estaban en el NAS. Hearth solo los copia si lo pides.',
    requested: 'Estos archivos ya estaban en el NAS, y has pedido que se copien.',
    include: 'Incluir en las copias',
    leaveOut: 'Excluir',
  },
  noDrive: 'Disco no encontrado',
  drive: 'Disco',
  unplugged: 'No está conectado. Conecta el disco antes de la próxima copia.',
  size: 'Tamaño',
  hardware: {
    Unknown: (name) => `Disco desconocido (${name})`,
    Virtual: (name) => `Disco virtual (${name})`,
  },
  see: 'Mira qué tiene copia de seguridad, y dónde.',
  checks: {
    'backup-drive': {
      title: 'Hay datos en el mismo disco que su única copia',
      advice: 'Si ese disco falla, se pierde todo. Mueve los datos, o añade un destino de copias en otro disco.',
    },
    'backup-undecided': {
      title: 'Una carpeta del NAS no tiene copia de seguridad',
      advice:
        'Hay apps o usuarios que pueden guardar archivos en ella. En la página de copias de seguridad, incluye la carpeta o exclúyela.',
    },
    'backup-hardware': {
      title: 'Hearth no puede saber si la copia está en otro disco',
      advice: 'Compruébalo tú, o añade un disco USB u otro ordenador como destino de copias.',
    },
    'outside-volumes': {
      title: 'Una app guarda datos fuera de sus volúmenes',
      advice:
        'Las copias de seguridad no incluyen estos archivos. Abre la página de la app para ver dónde están y añadir un directorio de datos.',
    },
    'backup-disconnected': {
      advice: 'Conecta el disco de las copias. Si se ha perdido, añade otro destino de copias.',
    },
    'backup-missing': {
      title: 'Falta una copia de seguridad',
      advice: 'Conecta el disco de las copias. Si se ha perdido, añade otro destino de copias.',
    },
    'backup-overdue': {
      title: 'Una copia de seguridad está atrasada',
      advice: 'Conecta el disco de las copias si no lo está y haz una copia ahora.',
    },
  },
  disks: {
    choose: 'Elige un disco',
    withBackups: (disk) => `${disk} (contiene copias)`,
    holds: (places) => `Este disco contiene tus copias de seguridad: ${places}`,
    partHint: 'Este disco contiene copias de seguridad. No protegen los archivos guardados en el mismo disco.',
    warning: 'La única copia de estos datos quedaría en el mismo disco',
    warningHint:
      'Si ese disco falla, pierdes a la vez los datos y su copia. Elige otro disco, o añade antes un destino de copias en otro disco.',
    unknown: 'Ahora mismo Hearth no sabe qué discos contienen copias.',
    moveAnyway: 'Mover de todos modos',
  },
  findings: {
    unusable: (place) => `Las copias de ${place} no se pueden abrir`,
    unusableHint: 'Estas copias no protegen tus datos hasta que se puedan abrir de nuevo.',
    damagedFiles: 'Estos archivos no se pueden restaurar desde algunas copias:',
    allDamaged:
      'Hearth no puede saber a qué archivos afecta, así que todas las copias de este destino se consideran dañadas.',
    repair: 'Reparar',
    repairHint: 'La reparación quita las partes dañadas y vuelve a copiar los archivos que aún tienes.',
    cannotRepair: 'Este destino no permite borrar, así que Hearth no puede repararlo. Añade otro destino.',
    vanishedHint: 'Hearth no las ha quitado. Averigua quién o qué lo hizo antes de aceptarlo.',
    futureDated: (date) =>
      `Su fecha es ${date}. El reloj va atrasado ahora o iba adelantado entonces. Compruébalo y acepta este aviso si ahora es correcto.`,
    accept: 'Aceptar',
    changed: (files, before) => `Han cambiado o desaparecido ${count(files)} de ${count(before)} archivos.`,
    keptHint: 'Comprueba que tus archivos aún se abren. Hearth conserva la copia anterior hasta que respondas.',
    look: 'Ver la copia conservada',
    restore: 'Restaurar la copia conservada',
    intended: 'Marcar como intencionado',
    expected: 'No volver a avisar de este elemento',
  },
  settings: {
    limit: 'Límite de subida en Mbit/s',
    limitHint: 'Déjalo vacío para no poner límite. Con un límite puedes seguir usando internet durante una copia.',
    expected: 'Avisos de cambios masivos',
    expectedHint: 'Hearth avisa si muchos archivos cambian o desaparecen de golpe, salvo en lo que marques aquí.',
  },
};
