import type { Translation } from '../translation';

export const appPages: Translation['appPages'] = {
  title: 'Otras páginas',
  count: (count) => (count === 0 ? 'Ninguna' : String(count)),
  add: 'Añadir una página',
  lead: 'Tendrá su propia dirección. Pueden abrirla las mismas personas que la app, y no se publica en internet con ella.',
  named: (name) => `Página ${name}`,
  leadsTo: (service, port) => `Lleva al puerto ${port} de ${service}.`,
  noAddress: 'Sin dirección por ahora',
  name: 'Nombre de la página',
  nameHint: 'Con sync, la página de media.local está en media-sync.local.',
  service: 'Parte de la app',
  serviceHint: 'Puede que esta parte se reinicie.',
  port: 'Puerto de esa parte',
  portHint: 'El puerto en el que responde su programa, por ejemplo 8384.',
  hostNames: 'Otras direcciones',
  hostNamesHint: 'Separa varias con comas. Tu router debe dirigirlas a este servidor.',
  save: 'Guardar',
  remove: (name) => `Quitar la página ${name}`,
};

export const shortcuts: Translation['shortcuts'] = {
  title: 'Accesos directos',
  lead: 'Un acceso directo es una ficha en Inicio para algo que Hearth no ejecuta, como una impresora o un NAS antiguo.',
  one: 'Acceso directo',
  add: 'Añadir un acceso directo',
  leadsTo: (target) => `Lleva a ${target}`,
  name: 'Nombre',
  url: 'Dirección web',
  urlHint: 'Por ejemplo http://192.168.1.30',
  serve: 'Darle una dirección de Hearth',
  serveHint: 'Hearth pasará entonces las visitas al dispositivo. Escribe arriba la dirección numérica del dispositivo.',
  slug: 'Nombre en la dirección',
  slugHint: 'Con impresora, está en impresora.local.',
  access:
    'Elige quién ve la ficha y puede usar la dirección de Hearth. La dirección propia del dispositivo sigue abierta.',
  save: 'Guardar',
  remove: (name) => `Quitar el acceso directo ${name}`,
};
