import type { Translation } from '../translation';

export const reach: Translation['reach'] = {
  title: 'Quién puede llegar a tu hogar',
  lead: 'Los dispositivos de tu propia red y los de una VPN de este servidor están en casa.',
  label: 'El panel, las apps y las carpetas compartidas responden',
  options: { Home: 'Solo en casa', Everybody: 'A todos, también desde internet', Undecided: 'A todos, por ahora' },
  networks: {
    label: 'Más redes que cuentan como casa',
    hint: 'Por ejemplo, 203.0.113.0/24. En Actividad verás la dirección de un visitante rechazado.',
  },
  proxies: {
    label: 'Túneles y proxies',
    hint: 'Las direcciones desde las que reenvían a los visitantes, que entonces no cuentan como de casa. No pongas este dispositivo.',
  },
  hostNames: {
    label: 'Más nombres del panel',
    hint: 'Nombres que tu router o tu DNS dirige a este servidor. Las invitaciones usan el primero.',
  },
  underscoreHeaders: {
    label: 'Encabezados de solicitud con guion bajo',
    hint: 'Las apps solo reciben los de esta lista, y entonces no reciben el mismo nombre con guion.',
  },
  separated: 'Si son varios, sepáralos con comas.',
  save: 'Guardar',
  saved: 'Guardado.',
  failed: 'No se pudo guardar.',
  openPort: 'También para cualquiera en internet, si tu router redirige el puerto',
};
