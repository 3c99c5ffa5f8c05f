import { expect, test, vi } from 'vitest';
import type { Transfer } from './send-file';
import { addUploads, chooseForName, type Upload } from './uploads';

const replaced = vi.hoisted((): string[] => []);
vi.mock('../files', () => ({
  createDirectory: vi.fn(),
  isAppShare: (share: string) => share.startsWith('app:'),
  isFolderAt: async (_: string, path: string) => path === 'folder',
}));
const batches = vi.hoisted((): number[] => []);
const singles = vi.hoisted((): string[] => []);
vi.mock('./send-batch', async (original) => ({
  ...(await original()),
  sendBatch: async (_: string, items: Transfer[]) => {
    batches.push(items.length);
    if (items.some(({ path }) => path === 'lost')) throw new Error('the connection is lost');
    return items.map(({ path }) => path.startsWith('new'));
  },
}));
// Every name is taken.
vi.mock('./send-file', () => ({
  discardPart: vi.fn(),
  isBinFull: () => false,
  isNameTaken: () => true,
  sendFile: async ({ share, path, permanently }: Transfer) => {
    singles.push(path);
    if (!permanently) throw new Error('the name is taken');
    replaced.push(`${share}/${path}`);
  },
}));

test('a choice for all conflicts applies only to its own share, and replaces no folder', async () => {
  vi.useFakeTimers();
  const files = (...paths: string[]) => paths.map((path) => ({ path, file: new File([], path) }));
  addUploads('photos', files('waiting'));
  await vi.advanceTimersByTimeAsync(0);
  addUploads('app:anna:site', files('first', 'folder', 'second'));
  addUploads('photos', files('running', 'queued'));
  chooseForName({ share: 'app:anna:site' } as Upload, 'ReplacePermanently', true);
  await vi.advanceTimersByTimeAsync(0);
  expect(replaced.sort()).toEqual(['app:anna:site/first', 'app:anna:site/second']);
  vi.useRealTimers();
});

test('small files are sent in batches, and those that a batch did not store are sent alone', async () => {
  vi.useFakeTimers();
  [batches.length, singles.length] = [0, 0];
  const file = (path: string, bytes = 1) => ({ path, file: new File([new Uint8Array(bytes)], path) });
  const many = Array.from({ length: 99 }, (_, index) => file(`new${index}`));
  addUploads('videos', [file('taken'), file('film', 2 ** 20), ...many, file('lost'), file('new-with-lost')]);
  await vi.advanceTimersByTimeAsync(0);
  expect(batches).toEqual([100, 2]);
  expect(singles.sort()).toEqual(['film', 'lost', 'new-with-lost', 'taken']);
  vi.useRealTimers();
});
