/** What an admin does with people. */

import { call, request } from './client';
import type { Schemas } from './generated/api';
import { collectionPath, objectPath, type User } from './resources';

export type UserChange = Partial<User['spec']>;
export type Invite = Schemas['InviteLink'];

export function createUser(name: string, spec: UserChange): Promise<User> {
  const body = { apiVersion: 'hearth.dev/v1', kind: 'User', metadata: { name }, spec };
  return request(collectionPath('users'), { method: 'POST', body });
}

export function changeUser({ metadata }: User, spec: UserChange): Promise<User> {
  const body = { metadata: { uid: metadata.uid }, spec };
  return request(objectPath('users', metadata), { method: 'PATCH', contentType: 'application/merge-patch+json', body });
}

export function removeUser({ metadata }: User): Promise<void> {
  return request(objectPath('users', metadata), { method: 'DELETE', body: { preconditions: { uid: metadata.uid } } });
}

/** Returns the only copy of the link. An earlier link stops working. */
export const createInvite = (name: string, resetSecondFactor = false) =>
  call('POST /hearth/v1/users/{name}/invite', { path: { name }, query: { resetSecondFactor } });
