import { useObjects } from '../../api/live';
import { usePeople } from '../../api/people';
import type { User } from '../../api/resources';
import { useNow } from '../../lib/clock';
import { nameOf, stateOf } from './status';

/** All Users, with what the server knows about their sign-ins and invitations. */
export function useUsers() {
  const { items, isComplete, denial } = useObjects<User>('users');
  const { data, isLoading, refetch } = usePeople();
  const now = useNow();
  const people = items.map((user) => {
    const known = data?.find(({ name }) => name === user.metadata.name);
    const expiry = new Date(known?.inviteExpiresAt ?? 0);
    return {
      user,
      name: nameOf(user),
      state: stateOf(user, expiry > now),
      hasSecondFactor: known?.hasSecondFactor ?? false,
      lastSignIn: known?.lastSignIn,
      invitedUntil: expiry > now ? expiry : undefined,
    };
  });
  people.sort((a, b) => a.name.localeCompare(b.name));
  return { users: items, people, isComplete: isComplete && !isLoading, denial, refresh: () => void refetch() };
}
