import { expect, test } from 'vitest';
import { findOpenings, type Perimeter } from './openings';

const metadata = { name: 'a', generation: 2 };
const status = { summary: 'Ready', observedGeneration: 2 } as const;
const home: Perimeter['home'] = { metadata, spec: { reach: 'Home' }, status };
const routes = [{ metadata, status: { atHomeOnly: true } }];
const ports = [{ hostPort: 53, containerPort: 53, protocol: 'UDP' as const }];
const guarded = { ports, homePorts: [{ port: 53, protocol: 'UDP' as const }] };
const inAttic = [{ metadata: { name: 'a', labels: { 'hearth.dev/node': 'attic' } }, spec: guarded }];
const attic = (summary: 'Ready' | 'Degraded') => [{ metadata: { name: 'attic' }, status: { summary } }];

test('a LAN-only app on the host network is an exception, but is not open', () => {
  const annotations = { 'hearth.dev/firewall': '{"guardsUnlistedPorts":true}' };
  const containers = [{ metadata: { ...metadata, annotations }, spec: { ...guarded, hostNetwork: true } }];
  const openings = findOpenings({ home, routes, containers, exposures: [], machines: [] });
  expect(openings).toMatchObject({ extent: 'some', containers: [], scanned: containers });
});

test.each<[string, Partial<Perimeter>, string]>([
  ['a new home', { routes: [] }, 'none'],
  ['a port for the home', { containers: [{ metadata, spec: guarded }] }, 'none'],
  ['such a port on a working machine', { containers: inAttic, machines: attic('Ready') }, 'none'],
  [
    'the proxy itself',
    { containers: [{ metadata: { namespace: 'system', name: 'caddy' }, spec: { hostNetwork: true } }] },
    'none',
  ],
  ['an exposure without an approval', { exposures: [{ status: {} }] }, 'none'],
  ['an app on the internet', { routes: [{ metadata, status: { exposed: true } }] }, 'some'],
  ['the dashboard on the internet', { exposures: [{ status: { approved: { host: 'hearth.local' } } }] }, 'some'],
  ['a port for everybody', { containers: [{ metadata, spec: { ports } }] }, 'some'],
  ['a rule for another protocol', { containers: [{ metadata, spec: { ports, homePorts: [{ port: 53 }] } }] }, 'some'],
  ['the network of the machine', { containers: [{ metadata, spec: { hostNetwork: true } }] }, 'some'],
  ['an open reach', { home: { ...home, spec: { reach: 'Everybody' } } }, 'everybody'],
  ['an undecided reach', { home: { ...home, spec: { reach: 'Undecided' } } }, 'everybody'],
  ['a filter that fails', { home: { ...home, status: { ...status, summary: 'Degraded' } } }, 'unknown'],
  ['a filter that fails on another machine', { containers: inAttic, machines: attic('Degraded') }, 'unknown'],
  ['a change that is not applied', { home: { ...home, status: { ...status, observedGeneration: 1 } } }, 'unknown'],
  ['a proxy that does not refuse yet', { routes: [{ metadata, status: {} }] }, 'unknown'],
])('the extent with %s', (_, change, extent) => {
  expect(findOpenings({ home, routes, containers: [], exposures: [], machines: [], ...change }).extent).toBe(extent);
});
