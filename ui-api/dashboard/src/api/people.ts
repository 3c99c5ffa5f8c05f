/** The people of the household, as everybody who is signed in may know them. */

import { useQuery } from '@tanstack/react-query';
import type { Responses } from './bodies';
import { openedBundle } from './bundle';
import { request } from './client';

type ListedPerson = Responses['ListedPerson'];

export function usePeople() {
  return useQuery({
    queryKey: ['people'],
    queryFn: async () => (await request<{ items: ListedPerson[] }>('/hearth/v1/people')).items,
    refetchInterval: 30_000,
    staleTime: 0,
    enabled: !openedBundle(),
  });
}

/** Display names by user name. */
export function usePeopleNames(): Map<string, string> {
  return new Map(usePeople().data?.map(({ name, displayName }) => [name, displayName || name]));
}
