import { expect, test, vi } from 'vitest';
import type { Transfer } from './send-file';
import { addUploads, chooseForName, type Upload } from './uploads';

const replaced = vi.hoisted((): string[] => []);
vi.mock('../files', () => ({
  createDirectory: vi.fn(),
  isFolderAt: async (_: string, path: string) => path === 'folder',
}));
// Every name is taken.
vi.mock('./send-file', () => ({
  discardPart: vi.fn(),
  isBinFull: () => false,
  isNameTaken: () => true,
  sendFile: async ({ share, path, permanently }: Transfer) => {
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
