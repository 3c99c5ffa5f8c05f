/**
 * Sends one file, and continues where the server stopped after a lost connection.
 *
 * The first attempt sends the whole file: Chromium reads that in its network process, with half the work of a slice.
 * Further attempts send pieces, so that a bad connection makes progress and a refusal is seen soon.
 */

import { call, type QueryOf, urlOf } from '../client';
import { isStatus, RequestError } from '../errors';
import { type IfExists, pause } from '../files';
import type { Schemas } from '../generated/api';
import { putBytes, SILENCE_MILLISECONDS } from './put-bytes';

export interface Transfer {
  share: string;
  path: string;
  file: File;
  ifExists: IfExists;
  /** Whether the user has confirmed that a replaced file may be deleted permanently. */
  permanently?: boolean;
}

const SMALLEST_PIECE = 2 ** 20;
/** The network rests after each piece until the disk has it. The browser reads a piece while it sends it. */
const LARGEST_PIECE = 1024 * SMALLEST_PIECE;
const PIECE_MILLISECONDS = 3000;
const LONGEST_WAIT_MILLISECONDS = 10_000;
const MAX_CONFLICTS = 8;

type UploadQuery = Partial<QueryOf<'PUT /hearth/v1/files/{share}/upload'>>;

export const modifiedAt = (file: File) => Math.max(Math.floor(file.lastModified / 1000), 0);

const locate = ({ share, path, file }: Transfer, more?: UploadQuery) => ({
  path: { share },
  query: { path, bytes: file.size, modified: modifiedAt(file), ...more },
});

const loadProgress = (transfer: Transfer, cancelled: AbortSignal) =>
  call('GET /hearth/v1/files/{share}/upload', {
    ...locate(transfer),
    signal: AbortSignal.any([cancelled, AbortSignal.timeout(SILENCE_MILLISECONDS)]),
  });

export const isNameTaken = (error: unknown) => error instanceof RequestError && error.reason === 'AlreadyExists';
export const isBinFull = (error: unknown) => error instanceof RequestError && error.reason === 'RecycleBinFull';

const isTemporary = (error: unknown) =>
  !(error instanceof RequestError) || [0, 408, 429, 502, 503, 504].includes(error.status);

export async function sendFile(
  transfer: Transfer,
  signal: AbortSignal,
  report: (progress: { sentBytes?: number; isInterrupted: boolean }) => void,
): Promise<void> {
  const { file, ifExists, permanently } = transfer;
  let offset = file.size > SMALLEST_PIECE ? undefined : 0;
  let [pieceBytes, failures, conflicts] = [SMALLEST_PIECE, 0, 0];
  let isFirstAttempt = true;
  const put = (start: number, piece: Blob, onlyIfNew = false) => {
    const target = locate(transfer, { offset: start, ifExists, permanently, onlyIfNew });
    const onProgress = (bytes: number) => report({ sentBytes: start + bytes, isInterrupted: false });
    const url = urlOf('PUT /hearth/v1/files/{share}/upload', target);
    return putBytes<Schemas['FileUpload']>(url, piece, signal, onProgress);
  };
  for (;;) {
    try {
      let answer: Schemas['FileUpload'];
      if (offset === undefined) answer = await loadProgress(transfer, signal);
      else if (offset === 0 && isFirstAttempt) answer = await put(0, file, file.size > SMALLEST_PIECE);
      else {
        const [piece, start] = [file.slice(offset, offset + pieceBytes), performance.now()];
        answer = await put(offset, piece);
        const fitting = Math.round((piece.size * PIECE_MILLISECONDS) / (performance.now() - start + 1));
        pieceBytes = Math.max(SMALLEST_PIECE, Math.min(fitting, 4 * pieceBytes, LARGEST_PIECE));
        // The server's writes then begin at the edges of pages.
        pieceBytes -= pieceBytes % SMALLEST_PIECE;
        [failures, conflicts] = [0, 0];
      }
      if (answer.path) return;
      if (answer.isNameTaken && ifExists === 'Refuse') throw new RequestError(409, '', 'AlreadyExists');
      offset = answer.receivedBytes;
      report({ sentBytes: offset, isInterrupted: false });
      if (answer.lacksRoom) throw new RequestError(507, '', 'DiskFull');
    } catch (error) {
      const isConflict = isStatus(error, 409) && !isNameTaken(error) && conflicts++ < MAX_CONFLICTS;
      // A proxy in front of Hearth may limit the size of a request.
      const isTooLarge = isStatus(error, 413) && isFirstAttempt;
      if (signal.aborted || !(isConflict || isTooLarge || isTemporary(error))) throw error;
      // A file that was changed or removed on this device looks like a lost connection. Reading it throws instead.
      await file.slice(0, 1).arrayBuffer();
      report({ isInterrupted: true });
      await pause(Math.min(500 * 2 ** failures++, LONGEST_WAIT_MILLISECONDS));
      [offset, pieceBytes, isFirstAttempt] = [undefined, SMALLEST_PIECE, false];
    }
  }
}

/** Failures are ignored, because a leftover part is never listed. */
export function discardPart(transfer: Transfer): void {
  call('DELETE /hearth/v1/files/{share}/upload', locate(transfer)).catch(() => undefined);
}
