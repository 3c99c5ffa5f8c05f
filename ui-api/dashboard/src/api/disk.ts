import { request } from './client';

export interface DiskItem {
  kind: 'AppData' | 'Snapshots' | 'RemovedApp' | 'Folder';
  /** Null for data of no known app. */
  namespace: string | null;
  name: string;
  bytes: number;
  files: number;
  /** Not all of it was read, so it is at least this large. */
  isPartial: boolean;
}

export interface DiskUsage {
  capacity: { freeBytes: number; totalBytes: number } | null;
  /** The largest first. */
  items: DiskItem[];
  otherBytes: number;
}

/** Measures the server's disk, which may take ten seconds. */
export const measureDisk = () => request<DiskUsage>('/hearth/v1/disk');
