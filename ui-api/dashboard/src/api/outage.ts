/** Why the server does not answer, if its agent does in its place. */
import { useQuery } from '@tanstack/react-query';

const REFRESH = 3000;

async function loadCause(): Promise<string> {
  const answer = await fetch('/healthz', { cache: 'no-store', signal: AbortSignal.timeout(REFRESH) }).catch(
    () => undefined,
  );
  return answer?.headers.get('hearth-outage') ?? '';
}

/** Such as `DockerStopped`. It is empty while nobody names one. */
export function useOutageCause(): string {
  return useQuery({ queryKey: ['outage'], queryFn: loadCause, refetchInterval: REFRESH, gcTime: 0 }).data ?? '';
}
