/** Who changed an object, when and how. */
import type { Responses } from './bodies';
import { request } from './client';
import type { Resource } from './resources';

export type Difference = Responses['FieldDiff'];

export type Change<S = unknown> = Responses['ChangeWithSpec'] & { spec: S };

export type Preview = Responses['Preview'];

/** Newest first. */
export async function loadHistory<S>(
  plural: string,
  { namespace, name }: { namespace?: string; name: string },
): Promise<Change<S>[]> {
  const place = [plural, namespace, name].filter(Boolean).map((part) => encodeURIComponent(part ?? ''));
  const { items } = await request<{ items: Change<S>[] }>(`/hearth/v1/history/${place.join('/')}`);
  return items.map((change, index) => withWholeCompose(change, items[index - 1])).toReversed();
}

/** The server shortens long values, often before the line that changed. The specs have the whole text. */
function withWholeCompose<S>(change: Change<S>, before?: Change<S>): Change<S> {
  const [desired, observed] = [change, before].map(
    (entry) => (entry?.spec as { compose?: string } | undefined)?.compose,
  );
  if (change.verb !== 'update' || !desired || !observed) return change;
  const differences = change.differences.map((difference) =>
    difference.field === 'spec.compose' ? { ...difference, desired, observed } : difference,
  );
  return { ...change, differences };
}

export type HomeChange = Responses['ChangeOfObject'];

/** A page of the changes of all objects, newest first. `page` is empty, or the `continue` of the page before. */
export function loadHomeHistory(page: string): Promise<Responses['HistoryPage']> {
  return request(`/hearth/v1/history?${new URLSearchParams({ continue: page })}`);
}

/** What writing this object would do. Nothing is changed. */
export function preview(
  { apiVersion, kind, metadata, spec }: Resource<unknown, unknown>,
  signal?: AbortSignal,
): Promise<Preview> {
  const { name, namespace, labels, annotations } = metadata;
  const body = { apiVersion, kind, metadata: { name, namespace, labels, annotations }, spec };
  return request('/hearth/v1/diff', { method: 'POST', body, signal });
}
