import type { Translation } from '../translation';

export const line: Translation['line'] = {
  title: 'Tu conexión a internet',
  lead: 'Hearth puede averiguar cómo se puede llegar a tu hogar. Para ello pregunta a tu router y quizá a un servidor de internet.',
  check: 'Comprobar mi conexión',
  checkAgain: 'Volver a comprobar',
  checking: 'Preguntando al router y a internet…',
  failed: 'No se pudo comprobar la conexión.',
  manual: 'Acerca de las conexiones',
  ways: { Direct: 'Directamente', Ipv6: 'Por IPv6', Relay: 'A través de un relé', Tailscale: 'Con Tailscale' },
  works: { Yes: 'posible', No: 'no es posible', Unknown: 'sin confirmar' },
  proposed: 'la vía más sencilla',
  verdict: (way, verdict) => `${way}: ${verdict}`,
  routerAddress: 'Dirección de internet que muestra tu router',
  routerAddressHint:
    'Su página de estado la llama dirección de internet o WAN. Si allí no aparece ninguna dirección IPv4, o aparece DS-Lite, escribe 0.0.0.0.',
  compare: 'Comparar',
};
