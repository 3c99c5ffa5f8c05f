import type { Responses } from './bodies';
import { request } from './client';

export type DiskItem = Responses['Item'];
export type DiskUsage = Responses['DiskUsage'];

/** Measures the server's disk, which may take ten seconds. */
export const measureDisk = () => request<DiskUsage>('/hearth/v1/disk');
