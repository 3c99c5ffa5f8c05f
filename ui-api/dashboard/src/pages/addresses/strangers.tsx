/** Whether strangers on the internet are kept out, for admins. */
import type { ReactNode } from 'react';
import { useObjects } from '../../api/live';
import { isOutage, useOverview } from '../../api/overview';
import { useRemoteAccess } from '../../api/remote';
import type { App, BackupSpace, Container, Exposure, HomeNetwork, Machine, Resource, Route } from '../../api/resources';
import { isHosted } from '../../api/sign-in';
import { appName } from '../../kinds/app/status';
import { useHome } from '../../kinds/app/use-home';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Mark } from '../../ui/mark';
import { Loading } from '../../ui/states';
import './addresses.css';
import { findOpenings, type Openings } from './openings';

const texts = t.reach.strangers;
const MARKS = { none: 'ready', some: 'flaw', everybody: 'flaw', unknown: 'wait' } as const;
const listOf = (names: string[]) => new Intl.ListFormat(t.language).format(new Set(names));

export function Strangers({ className = '', children }: { className?: string; children?: ReactNode }) {
  return (
    <section className={`${className} strangers`} aria-label={texts.title}>
      <h2>{texts.title}</h2>
      {isHosted() ? <p>{texts.hosted}</p> : <Statement />}
      {children}
    </section>
  );
}

/** Nothing until all of it has arrived, because an empty list would read as "nothing is open". */
function useOpenings(): (Openings & { home: HomeNetwork }) | undefined {
  const homes = useObjects<HomeNetwork>('homenetworks');
  const routes = useObjects<Route>('routes');
  const containers = useObjects<Container>('containers');
  const exposures = useObjects<Exposure>('exposures');
  const machines = useObjects<Machine>('machines');
  const [overview, home] = [useOverview(), homes.items[0]];
  if (!home || !overview || ![routes, containers, exposures, machines].every((it) => it.isComplete)) return undefined;
  const openings = findOpenings({
    home,
    routes: routes.items,
    containers: containers.items,
    exposures: exposures.items,
    machines: machines.items,
  });
  // Objects keep their last status while the agent, Docker or the proxy is down.
  const isStale = openings.extent !== 'everybody' && overview.issues.some(isOutage);
  return { ...openings, home, extent: isStale ? 'unknown' : openings.extent };
}

function namesOf(parts: Pick<Resource, 'metadata'>[], apps: App[]): string[] {
  return parts.map(({ metadata: { name, namespace, labels } }) => {
    const own = labels?.['hearth.dev/app'] ?? name;
    const app = apps.find(({ metadata }) => metadata.name === own && metadata.namespace === namespace);
    return app ? appName(app) : own;
  });
}

function Statement() {
  const [openings, { apps }, { access }] = [useOpenings(), useHome(), useRemoteAccess()];
  const hasSpaces = useObjects<BackupSpace>('backupspaces').items.length > 0;
  if (!openings) return <Loading lines={3} />;
  const { extent, home, hasDashboard, hasLinks, routes, containers, scanned } = openings;
  const exposed = [...namesOf(routes, apps), ...(hasDashboard ? [t.exposure.theDashboard] : [])];
  if (hasLinks) exposed.push(t.links.theLinks);
  const details = [
    exposed.length > 0 && texts.exposed(listOf(exposed)),
    containers.length > 0 && texts.ports(listOf(namesOf(containers, apps))),
    scanned.length > 0 && texts.hostNetwork(listOf(namesOf(scanned, apps))),
    texts.details[extent],
    (access?.spec.wireguard || access?.spec.tailscale) && texts.remote,
    access?.spec.relay && texts.relay,
    access?.status?.ipv6?.address && texts.ipv6,
    home.spec.networks?.length && texts.networks(listOf(home.spec.networks)),
    hasSpaces && texts.friends,
  ];
  return (
    <>
      <p>
        <Mark name={MARKS[extent]}>
          <b>{texts.sentences[extent]}</b>
        </Mark>
      </p>
      <p>{extent === 'everybody' ? texts.details.everybody : details.filter(Boolean).join(' ')}</p>
      <p className="small soft">
        {texts.limits}{' '}
        <a href={paths.manual('network/firewall')} target="_blank" rel="noreferrer">
          {t.remote.manual}
        </a>
      </p>
    </>
  );
}
