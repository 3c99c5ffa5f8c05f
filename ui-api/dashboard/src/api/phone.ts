/** What a device gets that is added to remote access now. Members may ask too, who cannot read the settings. */
import { useQuery } from '@tanstack/react-query';
import type { Responses } from './bodies';
import { request } from './client';

export type RemoteOffer = Responses['RemoteOffer'];

export function useRemoteOffer() {
  return useQuery({
    queryKey: ['remote-offer'],
    queryFn: () => request<RemoteOffer>('/hearth/v1/remote-offer'),
    refetchInterval: 10_000,
    staleTime: 0,
  });
}
