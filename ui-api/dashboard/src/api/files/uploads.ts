/** The uploads of this tab. They live outside React, so that they continue on other pages. */
import { useSyncExternalStore } from 'react';
import { createDirectory, type IfExists, isFolderAt } from '../files';
import { fillBatch, fitsBatch, sendBatch } from './send-batch';
import { discardPart, isBinFull, isNameTaken, sendFile } from './send-file';

export interface Upload {
  id: number;
  share: string;
  path: string;
  /** An empty folder has none. */
  file?: File;
  ifExists: IfExists;
  permanently?: boolean;
  /** Whether the recycle bin would not keep the file that this one replaces. */
  isBinFull?: boolean;
  /** Whether a folder has this name. A folder can't be replaced. */
  meetsFolder?: boolean;
  /** Whether a batch did not store it. Its own request then retries, or shows the cause. */
  isSentAlone?: boolean;
  state: 'queued' | 'sending' | 'nameTaken' | 'failed' | 'skipped' | 'done';
  sentBytes: number;
  isInterrupted?: boolean;
  error?: unknown;
}

export type NameChoice = 'KeepBoth' | 'Replace' | 'ReplacePermanently' | 'Skip';

const AT_ONCE = 3;
/** Thousands of small files must not render the panel thousands of times. */
const RENDER_MILLISECONDS = 100;

const listeners = new Set<() => void>();
/** A batch is listed under its first file. */
const running = new Map<Upload, AbortController>();
/** By share, because replacing is permanent in some shares and can be undone in others. */
const choicesForAll = new Map<string, NameChoice>();
let uploads: Upload[] = [];
let snapshot: Upload[] = [];
let lastId = 0;
let isRenderPending = false;

export const isUnfinished = ({ state }: Upload) => ['queued', 'sending', 'nameTaken'].includes(state);
const warn = (event: Event) => event.preventDefault();

function subscribe(listener: () => void) {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

export const useUploads = () => useSyncExternalStore(subscribe, () => snapshot);
export const useHasUploads = () => useSyncExternalStore(subscribe, () => snapshot.length > 0);

function publish(): void {
  if (isRenderPending) return;
  isRenderPending = true;
  setTimeout(() => {
    isRenderPending = false;
    snapshot = [...uploads];
    if (uploads.some(isUnfinished)) window.addEventListener('beforeunload', warn);
    else window.removeEventListener('beforeunload', warn);
    for (const listener of listeners) listener();
  }, RENDER_MILLISECONDS);
}

function startNext(): void {
  for (const upload of uploads) {
    if (running.size >= AT_ONCE) break;
    if (upload.state !== 'queued') continue;
    const batch = isBatchable(upload) ? fillBatch(listBatchable(upload)) : [];
    void (batch.length > 1 ? runBatch(upload, batch) : run(upload));
  }
  publish();
}

const isBatchable = (upload: Upload): upload is Upload & { file: File } =>
  upload.state === 'queued' && upload.ifExists === 'Refuse' && !upload.isSentAlone && fitsBatch(upload);

function* listBatchable({ share }: Upload) {
  for (const upload of uploads) if (upload.share === share && isBatchable(upload)) yield upload;
}

async function runBatch(first: Upload, batch: (Upload & { file: File })[]): Promise<void> {
  const controller = new AbortController();
  running.set(first, controller);
  for (const upload of batch) upload.state = 'sending';
  const stored = await sendBatch(first.share, batch, controller.signal).catch((): boolean[] => []);
  for (const [index, upload] of batch.entries())
    Object.assign(upload, stored[index] ? { state: 'done' } : { state: 'queued', isSentAlone: true });
  running.delete(first);
  startNext();
}

async function run(upload: Upload): Promise<void> {
  const { file, share, path } = upload;
  const controller = new AbortController();
  running.set(upload, controller);
  upload.state = 'sending';
  try {
    if (file) {
      await sendFile({ ...upload, file }, controller.signal, (progress) => {
        Object.assign(upload, progress);
        publish();
      });
    } else await createDirectory(share, path).catch((error) => isNameTaken(error) || Promise.reject(error));
    upload.state = 'done';
  } catch (error) {
    upload.meetsFolder = isNameTaken(error) && (await isFolderAt(share, path));
    const choiceForAll = choicesForAll.get(share);
    if (controller.signal.aborted) applyChoice(upload, 'Skip');
    else if (isBinFull(error)) Object.assign(upload, { state: 'nameTaken', isBinFull: true });
    else if (!isNameTaken(error) || upload.ifExists !== 'Refuse') Object.assign(upload, { state: 'failed', error });
    else if (choiceForAll && canChoose(upload, choiceForAll)) applyChoice(upload, choiceForAll);
    else upload.state = 'nameTaken';
  }
  running.delete(upload);
  startNext();
}

export const canChoose = ({ meetsFolder }: Upload, choice: NameChoice) => !meetsFolder || !choice.startsWith('Replace');

function applyChoice(upload: Upload, choice: NameChoice): void {
  const { file, sentBytes } = upload;
  const mayHavePart = sentBytes > 0 || running.get(upload)?.signal.aborted;
  if (choice === 'Skip' && file && mayHavePart) discardPart({ ...upload, file });
  const permanently = choice === 'ReplacePermanently';
  const again = { state: 'queued', ifExists: permanently ? 'Replace' : choice, permanently };
  Object.assign(upload, choice === 'Skip' ? { state: 'skipped' } : again);
}

export function addUploads(share: string, items: Pick<Upload, 'path' | 'file'>[]): void {
  // "Replace all" was an answer about other files.
  choicesForAll.clear();
  if (!uploads.some(isUnfinished)) uploads = uploads.filter(({ state }) => state === 'failed');
  for (const item of items)
    uploads.push({ ...item, id: ++lastId, share, ifExists: 'Refuse', state: 'queued', sentBytes: 0 });
  startNext();
}

export function chooseForName(upload: Upload, choice: NameChoice, isForAll: boolean): void {
  if (isForAll) choicesForAll.set(upload.share, choice);
  const affected = isForAll ? uploads.filter(({ share }) => share === upload.share) : [upload];
  for (const each of affected) if (each.state === 'nameTaken' && canChoose(each, choice)) applyChoice(each, choice);
  startNext();
}

export function retryUploads(): void {
  for (const upload of uploads) if (upload.state === 'failed') Object.assign(upload, { state: 'queued' });
  startNext();
}

/** Stops the unfinished uploads and forgets all. */
export function clearUploads(): void {
  for (const controller of running.values()) controller.abort();
  for (const upload of uploads) if (upload.state === 'failed') applyChoice(upload, 'Skip');
  uploads = [];
  publish();
}
