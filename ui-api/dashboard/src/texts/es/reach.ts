import type { Translation } from '../translation';

export const reach: Translation['reach'] = {
  title: 'Reglas de acceso',
  lead: 'Los dispositivos de tu LAN o de la VPN de este servidor se consideran locales.',
  label: 'Acceso al panel, las apps y las carpetas compartidas',
  options: {
    Home: 'Solo red local',
    Everybody: 'Desde cualquier lugar, incluido internet',
    Undecided: 'Desde cualquier lugar (sin confirmar)',
  },
  networks: {
    label: 'Redes locales adicionales',
    hint: 'Por ejemplo, 203.0.113.0/24. En Actividad verás la dirección de un visitante rechazado.',
  },
  proxies: {
    label: 'Túneles y proxies',
    hint: 'Direcciones IP que reenvían visitantes a este servidor. Sus conexiones no se consideran locales. No incluyas este dispositivo.',
  },
  trustedProxies: {
    label: 'Proxies inversos de confianza',
    hint: 'Las direcciones IP de tu proxy inverso. Hearth confía en las direcciones de cliente que indica y bloquea las que no son locales.',
  },
  proxyUrl: {
    label: 'URL del panel en tu proxy',
    hint: 'Por ejemplo, https://hearth.example.org. La usan las invitaciones y el inicio de sesión de las apps, y estas pueden reiniciarse.',
  },
  hostNames: {
    label: 'Otros nombres de host del panel',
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
    title: 'Acceso de red',
    sentences: {
      none: 'El acceso desde internet está bloqueado.',
      some: 'El acceso desde internet está bloqueado, con excepciones.',
      everybody: 'Hearth no bloquea el acceso desde internet.',
      unknown: 'Hearth no puede confirmar ahora el bloqueo.',
    },
    details: {
      none: 'El panel, las apps y las carpetas compartidas solo son accesibles en la red local.',
      some: 'Todo lo demás de Hearth solo es accesible en la red local.',
      everybody: 'El panel, las apps y las carpetas compartidas responden a todos los que tu router deja pasar.',
      unknown: 'El acceso está limitado a la red local. Si esto no se resuelve, en Diagnóstico verás por qué.',
    },
    exposed: (names) => `Acceso público: ${names}.`,
    ports: (names) => `Todos los que tu router deja pasar pueden llegar a los puertos de ${names}.`,
    hostNetwork: (names) =>
      `La red del host está activada para ${names}. Hearth puede tardar un minuto en bloquear un puerto recién abierto y no bloquea los puertos UDP temporales o compartidos.`,
    remote: 'Los dispositivos de tu VPN se consideran locales.',
    relay: 'Los visitantes que llegan por tu relé no se consideran locales.',
    ipv6: 'La dirección IPv6 del servidor está publicada, y en ella rigen las mismas reglas.',
    networks: (networks) => `Otras redes locales: ${networks}.`,
    friends: 'Los amigos que tienen un código pueden llegar al espacio de sus copias de seguridad.',
    limits:
      'Esto no cubre otros servicios del servidor, como SSH. El tráfico de un túnel o proxy parece local hasta que lo añadas a las reglas de acceso.',
    hosted:
      'Este es un VPS, así que cualquiera puede llegar a él desde internet. La página de cada app indica si la protege el inicio de sesión de Hearth.',
    change: 'Editar reglas de acceso',
  },
  openPort: 'También para cualquiera en internet, si tu router redirige el puerto',
};
