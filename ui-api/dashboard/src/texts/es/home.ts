import type { Translation } from '../translation';
import { thingsNeedYou, updatesAvailable } from './numbers';

export const home: Translation['home'] = {
  title: 'Inicio',
  sentences: {
    Empty: () => ['Tu hogar está listo.', '¿Qué quieres que haga primero?'],
    Fine: () => ['Todo funciona.'],
    UpdatesAvailable: (count) => ['Todo funciona.', updatesAvailable(count)],
    NothingToDo: () => ['Nada necesita tu atención.'],
    Working: (count) => [`Hearth está trabajando en ${count === 1 ? 'una cosa' : `${count} cosas`}.`],
    PartlyFine: (count) => [thingsNeedYou(count), 'Lo demás va bien.'],
    Snoozed: (count) => [
      'Nada nuevo necesita tu atención.',
      `Pospusiste ${count === 1 ? 'una cosa' : `${count} cosas`}.`,
    ],
    NeedsYou: (count) => [thingsNeedYou(count)],
  },
  isOnItsWay: (name) => `${name} está en camino.`,
  isRemoved: (name) => `Se está quitando ${name}.`,
  report: (open, all) =>
    open === all
      ? all === 1
        ? 'Tu app se puede abrir.'
        : `Las ${all} apps se pueden abrir.`
      : `Se ${open === 1 ? 'puede' : 'pueden'} abrir ${open} de ${all} ${all === 1 ? 'app' : 'apps'}.`,
  firstReport: 'Las apps funcionan en tu propio servidor. Nadie más ve tus datos.',
  issues: 'Qué necesita tu atención',
  apps: 'Apps',
  addApp: 'Añadir una app',
  addAppHint: 'De la tienda o una tuya',
  moreFor: (name) => `Más opciones de ${name}`,
  seeWhy: 'Ver por qué',
};
