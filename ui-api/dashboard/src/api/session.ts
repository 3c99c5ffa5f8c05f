/** Signing in: the link `http://hearth.local/#CODE` is exchanged for a session. */

import { useQuery } from '@tanstack/react-query';
import { forgetPassword } from './approval-password';
import type { Responses } from './bodies';
import { request } from './client';
import { isStatus } from './errors';
import { followLanguageOf } from './language';
import { reconnect } from './live';
import { rememberRole } from './role';
import { isSessionRefused, saveSessionKey, setSessionRefused } from './session-key';
import { ownFragment, rememberPerson } from './sign-in';

export type Person = Responses['Identity'];

export function hasSignInCode(): boolean {
  return /^#[\w-]{16,}$/.test(ownFragment());
}

/** Takes the code out of the address, so that it is not shared or stored with it. */
export function takeSignInCode(): string | undefined {
  if (!hasSignInCode()) return undefined;
  const code = location.hash.slice(1);
  history.replaceState(null, '', location.pathname + location.search);
  return code;
}

export async function signIn(code: string): Promise<void> {
  const { key } = await request<{ key: string }>('/hearth/v1/session', { method: 'POST', body: { code } });
  saveSessionKey(key);
}

/** `null` if this browser is not signed in. */
export async function whoAmI(): Promise<Person | null> {
  const person = await request<Person>('/hearth/v1/whoami').catch((error) => {
    if (isStatus(error, 401)) return null;
    throw error;
  });
  const wasRefused = isSessionRefused();
  setSessionRefused(!person);
  rememberRole(person);
  if (!person) forgetPassword();
  if (person && wasRefused) reconnect();
  if (person?.displayName) rememberPerson({ name: person.name, displayName: person.displayName });
  if (person) await followLanguageOf(person);
  return person;
}

export const personQuery = { queryKey: ['person'], queryFn: whoAmI, staleTime: Number.POSITIVE_INFINITY };
const NOBODY: Person = { name: '', role: '', hasAccount: false, namespaces: [] };

/** Who is signed in. Pages are shown only when that is known. */
export function usePerson(): Person {
  return useQuery(personQuery).data ?? NOBODY;
}

export type Session = Responses['Session'];

export async function loadSessions(): Promise<Session[]> {
  return (await request<{ items: Session[] }>('/hearth/v1/sessions')).items;
}

export function endSession({ id }: Session): Promise<void> {
  return request(`/hearth/v1/sessions/${encodeURIComponent(id)}`, { method: 'DELETE' });
}
