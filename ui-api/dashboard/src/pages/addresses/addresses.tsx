import { httpPortSuffix, useMachineAddress } from '../../api/addresses';
import { openedBundle } from '../../api/bundle';
import { useObjects } from '../../api/live';
import type { App, MdnsName, Route, Share } from '../../api/resources';
import { isMember } from '../../api/role';
import { isHosted } from '../../api/sign-in';
import { useTitle } from '../../components/use-title';
import { pageOf, withAddressesOf } from '../../kinds/app/page-addresses';
import { appName } from '../../kinds/app/status';
import { useHome } from '../../kinds/app/use-home';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { CopyButton } from '../../ui/copy-button';
import { Mark, type MarkName } from '../../ui/mark';
import { Empty, Forbidden, Loading } from '../../ui/states';
import '../../ui/table.css';
import './addresses.css';
import { Certificate } from './certificate';
import { DomainSection } from './domain-section';
import { Exposures } from './exposures';
import { NetworkView } from './network-view';
import { Reach } from './reach';
import { isShareWorking, ShareAddresses } from './share-addresses';
import { Shortcuts } from './shortcuts';
import { visibilityOf } from './visibility';

const texts = t.pages.addresses;

const MARKS: Record<string, MarkName> = { Starting: 'busy', Stopped: 'stopped', Failed: 'fault' };

export default function AddressesPage() {
  const routes = useObjects<Route>('routes');
  const names = useObjects<MdnsName>('mdnsnames').items;
  const shares = useObjects<Share>('shares').items;
  const { apps } = useHome();
  const machine = useMachineAddress();
  useTitle(texts.title);
  if (routes.denial) return <Forbidden />;
  if (!routes.isComplete) return <Loading lines={6} />;
  const unfound = new Set(names.filter((name) => visibilityOf(name).state !== 'found').map(({ spec }) => spec.host));
  const rows = routes.items
    .flatMap((route) =>
      hostsOf(route).map((host) => ({ host, route, works: route.spec.mode === 'Upstream' && !unfound.has(host) })),
    )
    .sort((a, b) => a.host.localeCompare(b.host));
  const isFound = ({ status }: Share) => !unfound.has(status?.address?.split('/')[2] ?? '');
  const working = rows.filter(({ works }) => works).length + shares.filter(isShareWorking).filter(isFound).length;
  return (
    <>
      <h1>{texts.sentence(working, rows.length + shares.length)}</h1>
      <p className="soft lead">{isHosted() ? t.exposure.hosted.lead : texts.lead}</p>
      {!openedBundle() && !isHosted() && <Certificate problem={routes.items[0]?.status?.httpsProblem} />}
      <h2 className="address-list">{t.places.addresses.ofApps}</h2>
      {rows.length === 0 ? (
        <Empty
          title={texts.empty}
          action={
            <a className="btn" href={paths.store}>
              {t.home.addApp}
            </a>
          }
        />
      ) : (
        <table className="table">
          <thead>
            <tr>
              <th>{texts.address}</th>
              <th>{texts.byNumber}</th>
              <th>{texts.opens}</th>
              <th>{texts.state}</th>
              <th>
                <span className="sr">{t.shell.copy}</span>
              </th>
            </tr>
          </thead>
          <tbody>
            {rows.map((row) => (
              <AddressRow key={row.host} {...row} app={appOf(row.route, apps)} machine={machine} />
            ))}
          </tbody>
        </table>
      )}
      <ShareAddresses shares={shares} machine={machine} />
      {!isMember() && <DomainSection />}
      {!isMember() && !isHosted() && <Exposures routes={routes.items} />}
      <div className="address-section">
        {!isMember() && <Shortcuts />}
        {!isHosted() && <NetworkView names={names} />}
        {!isMember() && !isHosted() && <Reach />}
      </div>
    </>
  );
}

const hostsOf = ({ spec, status }: Route) => [
  ...new Set([...(isHosted() ? [] : spec.hosts), ...(status?.domainHost ? [status.domainHost] : [])]),
];

function appOf({ metadata }: Route, apps: App[]): App | undefined {
  return apps.find(
    (app) => app.metadata.name === metadata.labels?.['hearth.dev/app'] && app.metadata.namespace === metadata.namespace,
  );
}

/** Only the first name of an app, and that in the domain or at the owner's proxy, can be secure. The others share one port. */
function urlOf(host: string, { status }: Route, app?: App): string {
  if (host === status?.domainHost) return app?.status?.domainUrl ?? `https://${host}`;
  const domainUrl = app?.status?.domainUrl;
  if (domainUrl && new URL(domainUrl).hostname === host) return domainUrl;
  const own = new URL(app?.status?.url ?? `http://${host}`);
  if (own.hostname === host) return own.origin;
  return own.protocol === 'http:' && own.port ? `http://${host}:${own.port}` : `http://${host}${httpPortSuffix()}`;
}

/** The addresses in a support bundle belong to another home. */
function AppLink({ url, text }: { url: string; text: string }) {
  return openedBundle() ? (
    text
  ) : (
    <a href={url} target="_blank" rel="noreferrer">
      {text}
    </a>
  );
}

interface AddressRowProps {
  host: string;
  route: Route;
  works: boolean;
  app?: App;
  machine: string;
}

function AddressRow({ host, route, works, app, machine }: AddressRowProps) {
  const url = urlOf(host, route, withAddressesOf(route, app));
  // Hearth does not know whether a device is switched on.
  const served = route.spec.device ? t.shortcuts.leadsTo(route.spec.device.address) : texts.works;
  const byNumber = route.status?.port && `${machine}:${route.status.port}`;
  const page = pageOf(route) ? ` (${pageOf(route)})` : '';
  return (
    <tr>
      <th scope="row">{works ? <AppLink url={url} text={host} /> : host}</th>
      <td data-label={texts.byNumber}>
        {byNumber && <AppLink url={`http://${byNumber}`} text={byNumber} />}
        {route.status?.portProblem && texts.portBlocked}
      </td>
      <td data-label={texts.opens}>
        {app ? <a href={paths.app(app.metadata)}>{appName(app) + page}</a> : (route.spec.title ?? route.metadata.name)}
      </td>
      <td data-label={texts.state}>
        <Mark name={works ? 'ready' : (MARKS[route.spec.splash ?? ''] ?? 'wait')}>
          {works ? served : (texts.says[route.spec.splash ?? ''] ?? texts.nameUnknown)}
        </Mark>
      </td>
      <td data-label="">
        <CopyButton text={url} label={host} />
      </td>
    </tr>
  );
}
