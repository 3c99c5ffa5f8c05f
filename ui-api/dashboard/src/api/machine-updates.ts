/** The updates of Hearth itself and of the system. Only for admins. */
import { useQuery } from '@tanstack/react-query';
import { use } from 'react';
import { request } from './client';
import type { components } from './generated/responses';
import { onMachine, ShownMachine } from './machines';

export type MachineUpdates = components['schemas']['MachineUpdates'];
export type Attempt = components['schemas']['Attempt'];

const PATH = '/hearth/v1/machine/updates';

export const isUnderWay = (attempt?: Attempt | null): boolean =>
  !!attempt && attempt.phase !== 'Succeeded' && attempt.phase !== 'Failed';

/** The machine keeps this state outside the store, so the live connection does not carry it. */
export function useMachineUpdates(enabled = true) {
  const machine = use(ShownMachine);
  return useQuery({
    queryKey: ['machine-updates', machine],
    queryFn: () => request<MachineUpdates>(onMachine(PATH, machine)),
    refetchInterval: ({ state: { data } }) =>
      data?.isChecking || isUnderWay(data?.attempt) || isUnderWay(data?.security?.attempt) ? 1500 : 15_000,
    staleTime: 0,
    enabled,
  });
}

const post = (action: string, machine: string, body?: object) =>
  request(onMachine(`${PATH}/${action}`, machine), { method: 'POST', body });

export const checkForUpdates = (machine: string) => post('check', machine);
export const installRelease = (machine: string, version: string) => post('hearth', machine, { version });
export const installSecurityUpdates = (machine: string) => post('security', machine);
