import { replaceEqualDeep, type UseMutationOptions, useMutation } from '@tanstack/react-query';
import { useCallback, useRef } from 'react';

/**
 * Like `useMutation`, but `mutate` ignores a repetition of the request that is under way. `isPending` can't prevent
 * that, because it changes only with the next render.
 */
export function useRequest<Data, Value = void>(options: UseMutationOptions<Data, Error, Value>) {
  const mutation = useMutation(options);
  const { mutateAsync } = mutation;
  const pending = useRef<unknown[]>(undefined);
  const mutate = useCallback(
    (value: Value) => {
      const request = value instanceof FormData ? [...value] : [value];
      if (replaceEqualDeep(pending.current, request) === pending.current) return;
      pending.current = request;
      const finish = () => {
        if (pending.current === request) pending.current = undefined;
      };
      mutateAsync(value).then(finish, finish);
    },
    [mutateAsync],
  );
  return { ...mutation, mutate };
}
