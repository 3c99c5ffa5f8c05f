/** Requests to the server. Everything else in `api/` uses these functions. */

import { setServerTime } from '../lib/clock';
import { saveFile } from '../lib/save-file';
import { parseTranslated } from '../texts/server';
import { openedBundle } from './bundle';
import { answer } from './bundle/answers';
import { parseError, RequestError } from './errors';
import { sessionHeaders } from './session-key';

export interface RequestOptions {
  method?: string;
  body?: unknown;
  contentType?: string;
  accept?: string;
  /** A part of a file, such as `bytes=0-99`. */
  range?: string;
  /** From `confirmPassword`, for a request that needs the password. */
  confirmation?: string;
  signal?: AbortSignal;
}

export async function send(path: string, options: RequestOptions = {}): Promise<Response> {
  const bundle = openedBundle();
  if (bundle) return answer(bundle, path, options);
  const { method = 'GET', body, contentType = 'application/json', accept, range, confirmation, signal } = options;
  const headers: Record<string, string> = { ...sessionHeaders() };
  if (body !== undefined) headers['Content-Type'] = contentType;
  if (accept) headers.Accept = accept;
  if (range) headers.Range = range;
  if (confirmation) headers['Hearth-Confirmation'] = confirmation;
  let response: Response;
  try {
    response = await fetch(path, {
      method,
      headers,
      signal,
      body: body === undefined || body instanceof Blob ? body : JSON.stringify(body),
    });
  } catch (error) {
    if (signal?.aborted) throw error;
    throw new RequestError(0, String(error));
  }
  setServerTime(response.headers.get('date'));
  if (!response.ok) throw parseError(response.status, await response.text());
  return response;
}

export async function request<T>(path: string, options?: RequestOptions): Promise<T> {
  const text = await (await send(path, options)).text();
  return (text ? parseTranslated(text) : undefined) as T;
}

/** Saves the answer as a file, with the name that the server proposes. */
export async function download(path: string): Promise<void> {
  const response = await send(path);
  const name = response.headers.get('content-disposition')?.match(/filename="([^"]+)"/)?.[1];
  saveFile(await response.blob(), name ?? 'hearth.tar');
}
