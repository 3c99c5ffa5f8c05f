/** The machine: the state of its agent, and the objects that configure it. */
import { useQuery } from '@tanstack/react-query';
import { openedBundle } from './bundle';
import { request } from './client';
import { isStatus } from './errors';
import { objectPath } from './resources';

export interface NodeStatus {
  conditions: { type: string; status: string; reason: string; message?: string }[];
  nodeInfo: { kubeletVersion: string };
  /** The last heartbeat. */
  agent?: { at: string; version: string; held?: { version: string; reason: string } | null } | null;
}

export interface HostObject {
  kind: 'HostFile' | 'HostUnit' | 'HostPackage';
  name: string;
  spec?: object;
}

/** The Node is computed for each request, so the live connection does not carry it. */
export function useNodeStatus() {
  return useQuery({
    queryKey: ['node'],
    queryFn: async () => (await request<{ items: [{ status: NodeStatus }] }>('/api/v1/nodes')).items[0].status,
    refetchInterval: 10_000,
    staleTime: 0,
    enabled: !openedBundle(),
  });
}

const pathOf = ({ kind, name }: HostObject) => objectPath(`${kind.toLowerCase()}s`, { name });

export async function applyHostObject({ kind, name, spec = {} }: HostObject): Promise<void> {
  await request(`${pathOf({ kind, name })}?fieldManager=machine-settings&force=true`, {
    method: 'PATCH',
    contentType: 'application/apply-patch+yaml',
    body: { apiVersion: 'hearth.dev/v1', kind, metadata: { name }, spec },
  });
}

export async function deleteHostObject(object: HostObject): Promise<void> {
  await request(pathOf(object), { method: 'DELETE' }).catch((error) => isStatus(error, 404) || Promise.reject(error));
}
