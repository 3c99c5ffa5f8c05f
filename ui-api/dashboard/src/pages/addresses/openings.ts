/** What answers visitors from the internet, as far as Hearth has observed it. */
import { DASHBOARD_HOST } from '../../api/exposures';
import { LINKS_HOST } from '../../api/links';
import { MAIN, machineOf } from '../../api/machines';
import type { Container, Exposure, HomeNetwork, Machine, Route } from '../../api/resources';

export interface Perimeter {
  home: Pick<HomeNetwork, 'metadata' | 'spec' | 'status'>;
  routes: Pick<Route, 'metadata' | 'status'>[];
  containers: { metadata: Container['metadata']; spec: Pick<Container['spec'], PortFields> }[];
  exposures: Pick<Exposure, 'status'>[];
  machines: Pick<Machine, 'metadata' | 'status'>[];
}

type PortFields = 'ports' | 'homePorts' | 'hostNetwork';

export interface Openings {
  /** Only `none` and `some` claim that all that is not listed here refuses strangers. */
  extent: 'none' | 'some' | 'everybody' | 'unknown';
  hasDashboard: boolean;
  hasLinks: boolean;
  routes: Perimeter['routes'];
  /** Those with a port that no rule keeps for the home. */
  containers: Perimeter['containers'];
  /** Those on the host network whose ports without a grant become LAN-only when Hearth finds them. */
  scanned: Perimeter['containers'];
}

/** It has the network of the machine, and the Routes say whom it answers. */
const isProxy = ({ metadata }: Perimeter['containers'][number]) =>
  metadata.namespace === 'system' && metadata.name === 'caddy';

const isScanned = ({ metadata }: Perimeter['containers'][number]) =>
  metadata.annotations?.['hearth.dev/firewall']?.includes('"guardsUnlistedPorts":true') === true;

function hasOpenPort(container: Perimeter['containers'][number]): boolean {
  const { ports = [], homePorts = [], hostNetwork } = container.spec;
  const isForHome = ({ hostPort, protocol = 'TCP' }: (typeof ports)[number]) =>
    homePorts.some((own) => own.port === hostPort && (own.protocol ?? 'TCP') === protocol);
  return (hostNetwork === true && !isScanned(container)) || !ports.every(isForHome);
}

/** Whether the proxy and the packet filter of each machine report that they follow the setting. */
function isConfirmed({ home, routes, containers, machines }: Perimeter): boolean {
  const isFiltering = (machine: string) =>
    machine === MAIN ||
    machines.some(({ metadata, status }) => metadata.name === machine && status?.summary === 'Ready');
  return (
    home.status?.summary === 'Ready' &&
    home.status.observedGeneration === home.metadata.generation &&
    routes.every(({ status }) => status?.atHomeOnly || status?.exposed) &&
    containers.every((container) => !container.spec.homePorts?.length || isFiltering(machineOf(container)))
  );
}

export function findOpenings(perimeter: Perimeter): Openings {
  const open = {
    hasDashboard: perimeter.exposures.some(({ status }) => status?.approved?.host === DASHBOARD_HOST),
    hasLinks: perimeter.exposures.some(({ status }) => status?.approved?.host === LINKS_HOST),
    routes: perimeter.routes.filter(({ status }) => status?.exposed),
    containers: perimeter.containers.filter((container) => hasOpenPort(container) && !isProxy(container)),
    scanned: perimeter.containers.filter(isScanned),
  };
  if ((perimeter.home.spec.reach ?? 'Home') !== 'Home') return { ...open, extent: 'everybody' };
  if (!isConfirmed(perimeter)) return { ...open, extent: 'unknown' };
  const isAnyOpen =
    open.hasDashboard || open.hasLinks || open.routes.length + open.containers.length + open.scanned.length > 0;
  return { ...open, extent: isAnyOpen ? 'some' : 'none' };
}
