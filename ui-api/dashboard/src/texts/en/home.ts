import { thingsNeedYou } from './numbers';
import { update } from './update';

export const home = {
  title: 'Home',
  /** The sentence on Home, in parts that may break apart. */
  sentences: {
    Empty: () => ['Your home is ready.', 'What should it do first?'],
    Fine: () => ['Everything works.'],
    UpdatesAvailable: (count) => ['Everything works.', update.page.available(count)],
    NothingToDo: () => ['Nothing needs you.'],
    Working: (count) => [`Hearth is working on ${count} things.`],
    PartlyFine: (count) => [thingsNeedYou(count), 'The rest is fine.'],
    Snoozed: (count) => [
      'Nothing new needs you.',
      `You have snoozed ${count === 1 ? 'one thing' : `${count} things`}.`,
    ],
    NeedsYou: (count) => [thingsNeedYou(count)],
  } as Record<string, (count: number) => string[]>,
  isOnItsWay: (name: string) => `${name} is on its way.`,
  isRemoved: (name: string) => `${name} is being removed.`,
  report: (open: number, all: number) =>
    open === all
      ? all === 1
        ? 'Your app can be opened.'
        : `All ${all} apps can be opened.`
      : `${open} of ${all} apps can be opened.`,
  firstReport: 'Apps run on your own server. Nobody else sees your data.',
  issues: 'What needs you',
  apps: 'Apps',
  addApp: 'Add an app',
  addAppHint: 'From the store or your own',
  moreFor: (name: string) => `More for ${name}`,
  seeWhy: 'See why',
};
