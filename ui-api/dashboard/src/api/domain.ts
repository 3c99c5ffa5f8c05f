/** The home's own domain. */
import { call, request } from './client';
import { useObjects } from './live';
import { type Domain, objectPath } from './resources';
import { removeSecretOf } from './secrets';

export type Provider = Domain['spec']['dns']['provider'];
export const PROVIDERS: Provider[] = ['desec', 'duckdns', 'cloudflare', 'rfc2136'];

export function useDomain(): { domain?: Domain; isComplete: boolean } {
  const { items, isComplete } = useObjects<Domain>('domains');
  return { domain: items[0], isComplete };
}

function patch({ metadata }: Domain, body: object): Promise<unknown> {
  const contentType = 'application/merge-patch+json';
  return request(objectPath('domains', metadata), { method: 'PATCH', contentType, body });
}

export interface DomainSettings {
  name: string;
  provider: Provider;
  server: string | null;
  credentials: Record<string, string>;
}

/** Creates the domain, or changes `stored`, which keeps the settings that the form lacks. */
export async function saveDomain({ name, provider, server, credentials }: DomainSettings, stored?: Domain) {
  const keepsServer = provider !== 'rfc2136' && stored?.spec.dns.provider === provider;
  const spec = { name, dns: { provider, server: keepsServer ? undefined : server } };
  const mode = stored ? 'Merge' : 'Create';
  await call('POST /hearth/v1/save', {
    body: { kind: 'Domain', mode, name: stored?.metadata.name ?? 'home', spec, credentials },
  });
}

export const replaceRecord = (domain: Domain) => patch(domain, { spec: { dns: { replaceRecord: true } } });

export function checkAgain(domain: Domain): Promise<unknown> {
  return patch(domain, {
    metadata: { annotations: { 'hearth.dev/reconcile-requested-at': new Date().toISOString() } },
  });
}

export async function removeDomain(domain: Domain): Promise<void> {
  await request(objectPath('domains', domain.metadata), { method: 'DELETE' });
  await removeSecretOf('domains', domain, 'dns-token');
}
