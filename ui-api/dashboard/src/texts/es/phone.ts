import type { Translation } from '../translation';

export const phone: Translation['phone'] = {
  all: (page) => `Todos los dispositivos y ajustes están en ${page}`,
  another: 'Añadir otro teléfono',
  askAdmin: {
    heading: 'Antes, un administrador debe abrir una entrada a tu hogar.',
    lead: (guide) => `Pídele que elija «${guide}». Después, esta página continúa sola.`,
  },
  way: {
    heading: 'Primero, abre una entrada a tu hogar.',
    domain:
      'Si puedes, configura antes un dominio. Así tu teléfono encuentra tu hogar aunque cambie su dirección, y conserva el resto de internet cuando el servidor no responde.',
    next: {
      wireguard: 'WireGuard da a tu teléfono una conexión privada con este servidor.',
      ipv6: 'IPv6 es la vía más sencilla para esta línea, pero tu teléfono necesita IPv6 esté donde esté. Un relé funciona en todas partes y cuesta un pequeño alquiler.',
      relay: 'Tu hogar necesita un relé: una pequeña máquina alquilada que le presta una dirección pública.',
    },
  },
  app: {
    heading: 'Instala la app WireGuard en tu teléfono.',
    lead: 'Escanea este código con su cámara, o sigue el enlace si lees esto en el teléfono. La app es gratuita y no necesita cuenta.',
    code: 'Código para obtener la app',
    link: 'Obtener la app WireGuard',
  },
  names: {
    label: 'Consultar todos los nombres a través del servidor',
    needs: {
      NoDomain: 'Los nombres que terminan en .local lo necesitan. Con un dominio no haría falta.',
      NamesLeadElsewhere: 'Los nombres de tu dominio lo necesitan, porque si no algunos van por fuera del túnel.',
    },
    optional: 'Solo lo necesitan los nombres que terminan en .local. Los de tu dominio funcionan sin ello.',
    outage:
      'Mientras el túnel esté activado y tu servidor no responda, este dispositivo no abre ningún sitio web. Desactiva entonces el túnel.',
    byNumber:
      'Este dispositivo conserva el resto de internet cuando el servidor no responde, pero solo abre las apps por número.',
    safe: 'Este dispositivo conserva el resto de internet cuando el servidor no responde.',
  },
  tunnel: {
    heading: 'Activa el túnel en la app WireGuard.',
    lead: 'Un código se muestra una sola vez y dura cinco minutos. Si la app no lo tiene, crea uno nuevo.',
    waiting: (name) => `Esperando a que ${name} se conecte.`,
    again: 'Crear un código nuevo',
  },
  outside: {
    heading: 'Abre Hearth desde fuera.',
    steps: [
      'Desactiva el wifi del teléfono, para que use los datos móviles.',
      'Deja el túnel activado en la app WireGuard.',
      'Escanea este código con la cámara, o abre el enlace en el teléfono.',
    ],
    code: 'Código para el panel',
    waiting: (name) => `Esperando a que ${name} abra Hearth desde fuera. Tu propio wifi no cuenta.`,
    trouble:
      'Si la página no se abre, desactiva el túnel y vuelve a activarlo. Si no basta, un administrador debería revisar la entrada a tu hogar.',
  },
  outdated: (name) => `Puede que ${name} necesite un código nuevo.`,
  suspended: (name) => `${name} no puede conectarse por ahora.`,
  done: {
    heading: 'Hearth funciona en tu teléfono, también fuera de casa.',
    opened: (name) => `${name} ha abierto Hearth desde fuera.`,
    keep: (url) => `Guarda ${url} en sus marcadores, y activa el túnel cuando estés fuera.`,
    certificate:
      'Algunas de tus apps necesitan una dirección segura. Para ellas, instala también el certificado en el teléfono.',
  },
};
