import type { Responses } from './bodies';
import { request } from './client';
import { onMachine } from './machines';

export type DiskItem = Responses['Item'];
export type DiskUsage = Responses['DiskUsage'];

/** Measures the disk of a machine, which may take ten seconds. */
export const measureDisk = (machine: string) => request<DiskUsage>(onMachine('/hearth/v1/disk', machine));
