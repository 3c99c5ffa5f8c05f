import type { Translation } from '../translation';

export const schedules: Translation['schedules'] = {
  none: 'No hay tareas programadas',
  lead: 'Ejecuta un comando o reinicia la app a horas fijas, como con cron.',
  add: 'Añadir una tarea',
  remove: 'Eliminar la tarea',
  runNow: 'Ejecutar ahora',
  running: 'En ejecución',
  due: 'Esperando a que la app esté lista',
  appStopped: 'No se ejecuta mientras la app está detenida',
  succeeded: 'Completada',
  failed: 'Fallida',
  log: 'Registro de la última ejecución',
  name: 'Nombre',
  nameHint: 'Minúsculas, dígitos y guiones, por ejemplo «nightly-export».',
  cron: 'Expresión cron',
  cronHint:
    'Minuto, hora, día, mes y día de la semana, en la zona horaria del servidor. «0 2 * * *» es cada noche a las 2:00.',
  action: 'Acción',
  command: 'Comando',
  commandHint:
    'Se ejecuta en un contenedor temporal con la imagen, las variables y los datos del servicio. Conéctate a los servicios por su nombre, no por localhost.',
  service: 'Servicio',
  timeout: 'Límite de tiempo en minutos',
  actions: { Command: 'Ejecutar un comando', Restart: 'Reiniciar la app' },
  next: (time) => `Próxima ejecución: ${time}`,
};
