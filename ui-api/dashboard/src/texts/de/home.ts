import type { Translation } from '../translation';
import { thingsNeedYou, updatesAvailable } from './numbers';

export const home: Translation['home'] = {
  title: 'Startseite',
  sentences: {
    Empty: () => ['Dein Zuhause ist bereit.', 'Was soll es zuerst tun?'],
    Fine: () => ['Alles läuft.'],
    UpdatesAvailable: (count) => ['Alles läuft.', updatesAvailable(count)],
    NothingToDo: () => ['Nichts braucht dich.'],
    Working: (count) => [`Hearth arbeitet an ${count === 1 ? 'einer Sache' : `${count} Sachen`}.`],
    PartlyFine: (count) => [thingsNeedYou(count), 'Der Rest ist in Ordnung.'],
    Snoozed: (count) => [
      'Nichts Neues braucht dich.',
      `Du hast ${count === 1 ? 'eine Sache' : `${count} Sachen`} aufgeschoben.`,
    ],
    NeedsYou: (count) => [thingsNeedYou(count)],
  },
  isOnItsWay: (name) => `${name} ist auf dem Weg.`,
  isRemoved: (name) => `${name} wird entfernt.`,
  report: (open, all) => {
    if (open === all) return all === 1 ? 'Deine App lässt sich öffnen.' : `Alle ${all} Apps lassen sich öffnen.`;
    if (all === 1) return 'Deine App lässt sich nicht öffnen.';
    return `${open} von ${all} Apps ${open === 1 ? 'lässt' : 'lassen'} sich öffnen.`;
  },
  firstReport: 'Apps laufen auf deinem eigenen Server. Niemand sonst sieht deine Daten.',
  issues: 'Was dich braucht',
  apps: 'Apps',
  addApp: 'App hinzufügen',
  addAppHint: 'Aus dem Store oder deine eigene',
  moreFor: (name) => `Mehr zu ${name}`,
  seeWhy: 'Grund ansehen',
};
