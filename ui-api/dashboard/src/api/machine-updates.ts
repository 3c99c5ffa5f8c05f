/** The updates of Hearth itself and of the system. Only for admins. */
import { useQuery } from '@tanstack/react-query';
import { request } from './client';
import type { components } from './generated/responses';

export type MachineUpdates = components['schemas']['MachineUpdates'];
export type Attempt = components['schemas']['Attempt'];

const PATH = '/hearth/v1/machine/updates';

export const isUnderWay = (attempt?: Attempt | null): boolean =>
  !!attempt && attempt.phase !== 'Succeeded' && attempt.phase !== 'Failed';

/** The machine keeps this state outside the store, so the live connection does not carry it. */
export function useMachineUpdates() {
  return useQuery({
    queryKey: ['machine-updates'],
    queryFn: () => request<MachineUpdates>(PATH),
    refetchInterval: ({ state: { data } }) =>
      data?.isChecking || isUnderWay(data?.attempt) || isUnderWay(data?.security?.attempt) ? 1500 : 15_000,
    staleTime: 0,
  });
}

export const checkForUpdates = () => request(`${PATH}/check`, { method: 'POST' });
export const installRelease = (version: string) => request(`${PATH}/hearth`, { method: 'POST', body: { version } });
export const installSecurityUpdates = () => request(`${PATH}/security`, { method: 'POST' });
