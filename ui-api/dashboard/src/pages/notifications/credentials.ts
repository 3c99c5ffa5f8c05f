import type { CredentialChange } from '../../api/notifications';

/**
 * Compares the form with a channel's saved credentials. The form shows the saved username, and a blank password keeps the
 * saved one. A password without a username is a token. `undefined` if the username has no password.
 */
export function changeCredentials(
  saved: Record<string, string>,
  username: string,
  password: string,
): CredentialChange | undefined {
  if (password) return username ? { username, password } : { token: password };
  if (username === savedUsername(saved)) return 'keep';
  if (!username) return 'remove';
  return saved.password ? { username, password: saved.password } : undefined;
}

/** A file that a Secret was made from usually ends with a line break. */
export const savedUsername = (saved: Record<string, string>) => saved.username?.trim() ?? '';
