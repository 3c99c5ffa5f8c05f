import type { Translation } from '../translation';

export const exposure: Translation['exposure'] = {
  title: 'En internet',
  lead: 'Cada app se pone en internet desde su propia página. Las carpetas compartidas, nunca.',
  dashboard: 'Este panel',
  no: 'No',
  notYet: 'Aún no',
  expose: 'Poner en internet',
  withdraw: 'Quitar de internet',
  question: (name) => `¿Poner ${name} en internet?`,
  theDashboard: 'el panel',
  warnings: {
    app: 'Cualquier persona del mundo puede llegar a ella y atacarla. Mantenla actualizada y cambia las contraseñas que traía.',
    open: 'Hearth no pide a nadie que inicie sesión, así que solo las contraseñas de la propia app protegen sus datos.',
    signIn:
      'Los visitantes inician sesión primero en Hearth. Necesitan una llave de acceso o un segundo factor, que configuran en casa.',
    dashboard:
      'Cualquier persona del mundo puede llegar al panel, que controla todo el servidor. Para iniciar sesión hace falta una llave de acceso o un segundo factor.',
    alternative: 'Si solo lo necesitan quienes viven contigo, el acceso remoto por una red privada es más seguro.',
  },
  phones: (choice, url) =>
    `Los teléfonos añadidos sin «${choice}» llegan como visitantes. Si es el panel o usa el inicio de sesión de Hearth, lo mismo vale para el nombre del panel. Abre ${url} en ellos, o añádelos de nuevo.`,
  yes: 'Sí, poner en internet',
  cancel: 'Dejar solo en casa',
  needsDomain: 'Hace falta tu propio dominio, que se configura en Direcciones.',
  needsSetup: 'Confirma antes su configuración inicial.',
  needsApproval: 'Espera una aprobación en Inicio.',
  check: 'Después, prueba en un teléfono con el wifi apagado. Tus otras apps no deben abrirse en él.',
  failed: 'No funcionó',
  changed: 'cambió si está en internet',
  hosted: {
    lead: 'Este es un servidor alquilado. Las apps se abren con su nombre en tu dominio, tras iniciar sesión en Hearth.',
    no: 'Solo tras iniciar sesión en Hearth',
    alternative: 'Solo lo necesitas para apps de teléfono y para visitantes sin cuenta.',
    cancel: 'Mantener el inicio de sesión',
  },
  signedIn: (name) => `Hola, ${name}.`,
  atHomeOnly: 'Ya iniciaste sesión y puedes abrir tus apps por sus direcciones. El panel solo se abre en casa.',
};
