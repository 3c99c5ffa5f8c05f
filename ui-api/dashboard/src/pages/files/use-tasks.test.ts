import { QueryClient, QueryClientProvider } from '@tanstack/react-query';
import { createElement } from 'react';
import { renderToString } from 'react-dom/server';
import { expect, test, vi } from 'vitest';
import { t } from '../../texts/texts';
import { type Outcome, type Tasks, useTasks } from './use-tasks';

const states = vi.hoisted((): unknown[] => []);
// A static render has no updates, so the test records the states instead.
vi.mock('react', async (original) => ({
  ...(await original<typeof import('react')>()),
  useState: () => [undefined, (state: unknown) => states.push(state)],
}));
vi.mock('../../components/use-action', () => ({ useConnectionReason: () => undefined }));
vi.mock('../../api/files/send-file', () => ({ isBinFull: () => false, isNameTaken: () => true }));
vi.mock('../../api/files', () => ({
  LISTINGS: ['listings'],
  joinPath: (...parts: string[]) => parts.join('/'),
  nameOf: (path: string) => path,
  isFolderAt: async (_: string, path: string) => ['album', 'to/notes'].includes(path),
  transferFile: () => Promise.reject(new Error('the name is taken')),
  useNameChoices: () => () => ['KeepBoth', 'Replace'],
}));

function Page({ rendered }: { rendered: Tasks[] }) {
  rendered.push(useTasks({ share: 'photos', path: '' }, vi.fn()));
  return null;
}

test.each([
  ['a file onto a file', 'a.txt', true],
  ['a folder', 'album', false],
  ['a file onto a folder', 'notes', false],
])('moving %s offers only the choices that work', async (_, path, canReplace) => {
  const rendered: Tasks[] = [];
  renderToString(createElement(QueryClientProvider, { client: new QueryClient() }, createElement(Page, { rendered })));
  await rendered[0]?.transfer('move', [path], { share: 'photos', path: 'to' });
  const { KeepBoth, Replace } = t.files.choices;
  const labels = (states.at(-1) as Outcome).offers.map(({ label }) => label);
  expect(labels).toEqual(canReplace ? [KeepBoth, Replace] : [KeepBoth]);
});
