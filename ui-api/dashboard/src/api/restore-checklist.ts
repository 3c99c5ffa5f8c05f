/** What is left to do after a whole server was restored. */
import { useQuery } from '@tanstack/react-query';
import { confirmPassword } from './account';
import type { Responses } from './bodies';
import { openedBundle } from './bundle';
import { request } from './client';

export type Checklist = Responses['RestoreChecklist'];
export type ChecklistEntry = Responses['ChecklistEntry'];
export type Restored = { namespace: string; name: string };

const PATH = '/hearth/v1/restore-checklist';
const POLL_INTERVAL_MS = 5000;

export const countOpen = ({ devices, links, tasks }: Checklist) => devices.length + links.length + tasks.length;
export const hasEntries = (checklist: Checklist) => countOpen(checklist) + checklist.notes.length > 0;

/** It is polled only while it has entries, so a server that was never restored gets one request. */
export function useChecklist() {
  return useQuery({
    queryKey: [PATH],
    queryFn: () => request<Checklist>(PATH),
    staleTime: 0,
    enabled: !openedBundle(),
    refetchInterval: ({ state }) => (state.data && hasEntries(state.data) ? POLL_INTERVAL_MS : false),
  });
}

export const dismissChecklist = () => request(PATH, { method: 'DELETE' });

const enablePath = (kind: string, { namespace, name }: Restored) =>
  `/hearth/v1/${kind}/${encodeURIComponent(namespace)}/${encodeURIComponent(name)}/enable`;

/** A password confirmation is valid for one request. */
export async function enableDevice(device: Restored, password: string): Promise<void> {
  await request(enablePath('devices', device), { method: 'POST', confirmation: await confirmPassword(password) });
}

export const enableLink = (link: Restored) => request(enablePath('links', link), { method: 'POST' });
