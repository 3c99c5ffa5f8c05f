import type { Translation } from '../translation';

export const access: Translation['access'] = {
  title: 'Quién puede abrirla',
  who: { Everyone: 'Todos en casa', Household: 'Quien inicie sesión en Hearth', People: 'Solo algunas personas' },
  hints: {
    Everyone: 'También los invitados que usen tu wifi. Hearth no pide iniciar sesión.',
    Household: 'Las apps de televisores y teléfonos no pueden iniciar sesión así; los navegadores, sí.',
    People: 'Primero inician sesión en Hearth, en un navegador. Los administradores siempre pueden abrirla.',
  },
  owner: (name) => `${name} (es suya)`,
  listed: (names) => (names.length > 0 ? `${names.join(', ')} y los administradores` : 'Solo los administradores'),
  publicPaths: (paths) => `Se abre sin iniciar sesión: ${paths.join(', ')}`,
  bypass: 'A los puertos que tiene permitidos se llega sin iniciar sesión.',
  keptOnPutBack: 'No cambia quién puede abrirla.',
  askAdmin:
    'Solo un administrador puede darle otras carpetas, puertos o dispositivos. Después, solo un administrador puede actualizarla.',
  belongsTo: (name) => `Es de ${name}`,
  changed: 'cambió quién puede abrirla',
  shared: 'Compartida contigo',
  notServing: 'No está en marcha',
  setup: {
    label: 'Configuración inicial',
    reminder: (name) => `${name} espera su configuración inicial`,
    onlyYou: 'Solo tú puedes abrirla. Crea su cuenta de administrador y confírmalo aquí para que entren los demás.',
    onlyAdmins:
      'Solo los administradores pueden abrirla. Crea su cuenta de administrador y confírmalo aquí para que entren los demás.',
    onlyOther: (name) => `Solo ${name} puede abrirla hasta que se confirme su configuración inicial.`,
    open: 'Configurarla',
    takeOver: 'Configurarla yo',
    confirm: 'Ya está configurada',
    question: (name) => `¿Ya configuraste ${name}?`,
    warning: 'Si aún no tiene cuenta de administrador, el próximo visitante puede adueñarse de ella.',
    afterwards: (who) => `Quién podrá abrirla después: ${who}.`,
    yes: 'Sí, que entren los demás',
    notYet: 'Aún no',
    later: 'Cuando se confirme su configuración inicial.',
    afterInstall: 'Cuando termines, elige «Ya está configurada» en Inicio. Desde entonces, los demás podrán abrirla.',
    changed: 'cambió el estado de su configuración inicial',
  },
  open: {
    opening: 'Abriendo la app',
    refused: 'No puedes abrir esta app',
    refusedHint:
      'No está compartida contigo, aún se está configurando o ya no existe. Pregunta a su dueño o a un administrador.',
    otherPerson: 'Ver quién inició sesión',
    failed: 'No se pudo abrir la app',
  },
};
