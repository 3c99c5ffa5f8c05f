/** Runs a request that a user asked for, and keeps its outcome for the button that started it. */

import { openedBundle } from '../api/bundle';
import { useConnection } from '../api/live';
import { t } from '../texts/texts';
import { useRequest } from './use-request';

export interface Action<T> {
  run: (value: T) => void;
  /** Why it cannot be asked for now. */
  unavailable: string | false;
  isAsked: boolean;
  error: Error | null;
  /** Forgets the outcome. */
  reset: () => void;
}

/** Why nothing can be written now. */
export function useConnectionReason(): string | false {
  const { isLive } = useConnection();
  if (openedBundle()) return t.support.readOnly;
  return !isLive && t.shell.offline;
}

export function useAction<T = void>(action: (value: T) => Promise<unknown>, onDone?: () => void): Action<T> {
  const unavailable = useConnectionReason();
  // The library passes a second argument, which an optional parameter of the action would receive.
  const mutationFn = (value: T) => action(value);
  const { mutate, isPending, isSuccess, error, reset } = useRequest({ mutationFn, onSuccess: onDone });
  return { run: mutate, unavailable, isAsked: isPending || isSuccess, error, reset };
}
