import type { Translation } from '../translation';

export const places: Translation['places'] = {
  tabs: 'Partes de esta sección',
  storage: 'Almacenamiento',
  overview: 'Resumen',
  server: 'Servidor',
  allFiles: 'Todos los archivos',
  links: 'Enlaces',
  linksPage: { sentence: 'Un enlace funciona sin cuenta.', lead: 'Si lo revocas, deja de funcionar al instante.' },
  home: {
    issues: 'Ver qué te necesita',
    requests: (count) => (count === 1 ? 'Una solicitud de app' : `${count} solicitudes de apps`),
    updates: 'Ver las actualizaciones',
    noBackup: 'Tus datos no tienen copia de seguridad',
  },
  addresses: { ofApps: 'Direcciones de las apps', certificateSteps: 'Cómo instalarlo en cada dispositivo' },
  findings: (count) =>
    count === 1 ? 'Una comprobación ha encontrado algo.' : `${count} comprobaciones han encontrado algo.`,
};
