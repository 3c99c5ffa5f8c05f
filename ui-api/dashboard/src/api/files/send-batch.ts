/** Sends many small files in one request, which the server stores much faster than one at a time. */

import { urlOf } from '../client';
import { isAppShare } from '../files';
import type { Schemas } from '../generated/api';
import { putBytes } from './put-bytes';
import { modifiedAt } from './send-file';

interface Candidate {
  share: string;
  path: string;
  file?: File;
}

const MAX_FILES = 100;
const MAX_FILE_BYTES = 256 * 2 ** 10;
/** It leaves room for the list within the server's limit. */
const MAX_CONTENT_BYTES = 2 * 2 ** 20;

export const fitsBatch = <Item extends Candidate>(item: Item): item is Item & { file: File } =>
  item.file !== undefined && item.file.size <= MAX_FILE_BYTES && !isAppShare(item.share);

/** The first of these files, as many as one request can take. */
export function fillBatch<Item extends Required<Candidate>>(items: Iterable<Item>): Item[] {
  const batch: Item[] = [];
  let bytes = 0;
  for (const item of items) {
    bytes += item.file.size;
    if (batch.length === MAX_FILES || bytes > MAX_CONTENT_BYTES) break;
    batch.push(item);
  }
  return batch;
}

/** Returns for each file whether it was stored. */
export async function sendBatch(share: string, items: Required<Candidate>[], signal: AbortSignal) {
  const list = items.map(({ path, file }) => ({ path, bytes: file.size, modified: modifiedAt(file) }));
  const body = new Blob([`${JSON.stringify(list)}\n`, ...items.map(({ file }) => file)]);
  const url = urlOf('PUT /hearth/v1/files/{share}/upload-batch', { path: { share } });
  const answer = await putBytes<{ items: Schemas['BatchResult'][] }>(url, body, signal, () => undefined);
  return answer.items.map(({ code }) => code === 200);
}
