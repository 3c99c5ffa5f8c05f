/** A PUT that reports its progress, which `fetch` cannot. */

import { parseError, RequestError } from '../errors';
import { sessionHeaders } from '../session-key';

/** The server ends a request that stands still for 60 seconds, so a longer silence is a dead connection. */
export const SILENCE_MILLISECONDS = 70_000;
const REPORT_MILLISECONDS = 1000;

export async function putBytes<Answer>(
  url: string,
  body: Blob,
  signal: AbortSignal,
  report: (sentBytes: number) => void,
): Promise<Answer> {
  signal.throwIfAborted();
  const request = new XMLHttpRequest();
  const abort = () => request.abort();
  let [silence, reportedAt] = [setTimeout(abort, SILENCE_MILLISECONDS), performance.now()];
  request.upload.onprogress = ({ loaded }) => {
    clearTimeout(silence);
    silence = setTimeout(abort, SILENCE_MILLISECONDS);
    if (performance.now() - reportedAt < REPORT_MILLISECONDS) return;
    reportedAt = performance.now();
    report(loaded);
  };
  signal.addEventListener('abort', abort);
  request.open('PUT', url);
  for (const [name, value] of Object.entries({ ...sessionHeaders(), 'Content-Type': 'application/octet-stream' }))
    request.setRequestHeader(name, value);
  await new Promise((resolve) => {
    request.onloadend = resolve;
    request.send(body);
  });
  clearTimeout(silence);
  signal.removeEventListener('abort', abort);
  if (request.status === 0) throw new RequestError(0, 'the upload was interrupted');
  if (request.status >= 300) throw parseError(request.status, request.responseText);
  return JSON.parse(request.responseText);
}
