/** Which address of an app works from where. */
import { openedBundle } from '../../api/bundle';
import type { App } from '../../api/resources';

interface Addresses {
  spec: Pick<App['spec'], 'secureContext'>;
  status?: { url?: string | null; domainUrl?: string | null; port?: number | null; nameUnpublished?: boolean };
}

const domainOf = (host: string) => host.replace(/^[^.]+/, '');
const isInSameDomain = (url: string, host: string) => domainOf(new URL(url).hostname) === domainOf(host);

/**
 * The address for a browser that has reached the dashboard at `host`. One that did not use a `.local` name may be unable
 * to resolve any, so it gets the port of the app at the same host. Ports have no HTTPS.
 */
export function openUrl({ spec, status }: Addresses, host = location.hostname): string | undefined {
  // Its addresses belong to another home, and its author could have written anything.
  if (openedBundle()) return undefined;
  const { domainUrl } = status ?? {};
  // Its certificate is trusted without anything being installed.
  if (domainUrl && (spec.secureContext || isInSameDomain(domainUrl, host))) return domainUrl;
  const resolvesName = host.endsWith('.local') && !status?.nameUnpublished;
  if (resolvesName || spec.secureContext || !status?.port) return status?.url ?? undefined;
  return `http://${host}:${status.port}`;
}
