import { expect, test } from 'vitest';
import { translatePlan } from './plan';

test.each([
  ['services.web.environment.KEY: it is generated', 'web (KEY): it is generated'],
  ['services.web: it needs sudo', 'web: it needs sudo'],
  ['Left out services.web.logging: it has no effect', 'Left out web (logging): it has no effect'],
  ['Left out networks.proxy: it is external', 'Left out proxy (network): it is external'],
  ['mainPort: if it is wrong, set mainPort of the App', "If it is wrong, set the app's main port under Advanced"],
  ['DB_HOST: it has no value', 'DB_HOST: it has no value'],
])('the note "%s" is shown without a path', (note, shown) => {
  expect(translatePlan({ notes: [note] }).notes).toEqual([shown]);
});
