/** Current use of memory, by app. */

import { useQuery } from '@tanstack/react-query';
import type { Responses } from './bodies';
import { request } from './client';
import { isMember } from './role';

type Usage = { items: Responses['ContainerUsage'][] };

export function useMemoryOf({ namespace, name }: { namespace?: string; name: string }): number | undefined {
  const { data } = useQuery({
    queryKey: ['usage'],
    queryFn: () => request<Usage>(`/hearth/v1/usage${isMember() ? `?namespace=${namespace}` : ''}`),
    refetchInterval: 10_000,
  });
  const own = data?.items.filter((item) => item.app === name && item.namespace === namespace) ?? [];
  return own.length > 0 ? own.reduce((total, { memoryBytes = 0 }) => total + memoryBytes, 0) : undefined;
}
