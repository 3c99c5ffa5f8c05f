/** Files about Hearth itself. */
import type { Responses } from './bodies';
import { download, request } from './client';

export type StoreCopy = Responses['StoreCopy'];

export const downloadBackup = () => download('/hearth/v1/backup');
export const downloadSupportBundle = () => download('/hearth/v1/support-bundle');

/** Newest first. */
export async function loadCopies(): Promise<StoreCopy[]> {
  return (await request<Responses['StoreCopies']>('/hearth/v1/copies')).copies.toReversed();
}
