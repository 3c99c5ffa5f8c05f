/** What the machine and its apps use, now and in the past. */

import { keepPreviousData, useQuery } from '@tanstack/react-query';
import type { Responses } from './bodies';
import { request } from './client';
import { MAIN, onMachine } from './machines';
import { isMember } from './role';

type Usage = { items: Responses['ContainerUsage'][] };

export const PERIODS = ['hour', 'day', 'month'] as const;
export type Period = (typeof PERIODS)[number];
export type History = Responses['History'];
export type Metric = keyof History['series'];
export type MachineUsage = Responses['MachineUsage'];

/** The server measures once a minute. */
const HISTORY = { refetchInterval: 30_000, placeholderData: keepPreviousData };

export function useMachineUsage(period: Period, machine = MAIN) {
  const queryFn = () => request<MachineUsage>(onMachine(`/hearth/v1/usage/machine?period=${period}`, machine));
  return useQuery({ ...HISTORY, queryKey: ['usage', 'machine', machine, period], queryFn });
}

/** The averages of all apps, or the history of one. */
export function useAppUsage(period: Period, app?: { namespace?: string; name: string }) {
  const query = new URLSearchParams({ period, namespace: app?.namespace ?? '', name: app?.name ?? '' });
  const queryFn = () => request<{ items: Responses['AppUsage'][] }>(`/hearth/v1/usage/apps?${query}`);
  return useQuery({ ...HISTORY, queryKey: ['usage', 'apps', `${query}`], queryFn });
}

export function useMemoryOf({ namespace, name }: { namespace?: string; name: string }): number | undefined {
  const { data } = useQuery({
    queryKey: ['usage'],
    queryFn: () => request<Usage>(`/hearth/v1/usage${isMember() ? `?namespace=${namespace}` : ''}`),
    refetchInterval: 10_000,
  });
  const own = data?.items.filter((item) => item.app === name && item.namespace === namespace) ?? [];
  return own.length > 0 ? own.reduce((total, { memoryBytes = 0 }) => total + memoryBytes, 0) : undefined;
}
