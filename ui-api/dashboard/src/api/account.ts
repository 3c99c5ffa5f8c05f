/** What people change about themselves. */
import type { Requests, Responses } from './bodies';
import { request } from './client';

export const ACCOUNT = '/hearth/v1/account';

export type Passkey = Responses['ListedPasskey'];
export type Account = Responses['Account'];

export const loadAccount = () => request<Account>(ACCOUNT);

export const changeAccount = (body: Requests['AccountChange']) => request<void>(ACCOUNT, { method: 'PATCH', body });

export const changePassword = (currentPassword: string, password: string) =>
  request<void>(`${ACCOUNT}/password`, { method: 'POST', body: { currentPassword, password } });

export const replaceRecoveryCode = (currentPassword: string) =>
  request<{ recoveryCode: string }>(`${ACCOUNT}/recovery-code`, { method: 'POST', body: { currentPassword } });

/** The code for one request that needs the password. Who has no account has no password, and needs no code. */
export async function confirmPassword(currentPassword: string): Promise<string | undefined> {
  if (!currentPassword) return undefined;
  const options = { method: 'POST', body: { currentPassword } };
  return (await request<Responses['Confirmation']>(`${ACCOUNT}/confirmation`, options)).confirmation;
}

const SECOND_FACTOR = `${ACCOUNT}/second-factor`;

export const proposeSecret = () =>
  request<Responses['SecondFactorSecret']>(`${SECOND_FACTOR}/secret`, { method: 'POST' });

export const addSecondFactor = (body: Requests['NewSecondFactor']) =>
  request<void>(SECOND_FACTOR, { method: 'POST', body });

export const removeSecondFactor = (currentPassword: string) =>
  request<void>(`${SECOND_FACTOR}/remove`, { method: 'POST', body: { currentPassword } });
