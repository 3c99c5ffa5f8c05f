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
  trustedProxies: {
    label: 'Tu propio proxy inverso',
    hint: 'Las direcciones desde las que se conecta. Hearth cree lo que indica sobre sus visitantes y rechaza a quienes no están en casa.',
  },
  proxyUrl: {
    label: 'Dirección del panel en tu proxy',
    hint: 'Por ejemplo, https://hearth.example.org. La usan las invitaciones y el inicio de sesión de las apps, y estas pueden reiniciarse.',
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
  strangers: {
    title: 'Protección frente a desconocidos',
    sentences: {
      none: 'Hearth no deja entrar a desconocidos de internet.',
      some: 'Hearth no deja entrar a desconocidos de internet, con excepciones.',
      everybody: 'Hearth no impide la entrada a desconocidos de internet.',
      unknown: 'Hearth no puede confirmar ahora que los desconocidos se quedan fuera.',
    },
    details: {
      none: 'El panel, las apps y las carpetas compartidas solo responden en casa.',
      some: 'Todo lo demás de Hearth solo responde en casa.',
      everybody: 'El panel, las apps y las carpetas compartidas responden a todos los que tu router deja pasar.',
      unknown: 'Está configurado para responder solo en casa. Si esto no se resuelve, en Diagnóstico verás por qué.',
    },
    exposed: (names) => `Puesto en internet: ${names}.`,
    ports: (names) => `Todos los que tu router deja pasar pueden llegar a los puertos de ${names}.`,
    remote: 'Los dispositivos de tu red privada para fuera de casa cuentan como de casa.',
    relay: 'Los visitantes que llegan por tu relé no cuentan como de casa.',
    ipv6: 'La dirección IPv6 del servidor está publicada, y en ella rigen las mismas reglas.',
    networks: (networks) => `También cuenta como casa: ${networks}.`,
    friends: 'Los amigos que tienen un código pueden llegar al espacio de sus copias de seguridad.',
    limits:
      'Esto no cubre otros programas de la máquina, como SSH. Los visitantes que llegan por un túnel o un proxy parecen estar en casa hasta que lo indiques.',
    hosted:
      'Este es un servidor alquilado, así que cualquiera puede llegar a él desde internet. La página de cada app indica si la protege el inicio de sesión de Hearth.',
    change: 'Elegir quién puede llegar a tu hogar',
  },
  openPort: 'También para cualquiera en internet, si tu router redirige el puerto',
};
