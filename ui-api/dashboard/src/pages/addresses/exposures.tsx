/** What is on the internet, for admins. */
import { useDomain } from '../../api/domain';
import { DASHBOARD_HOST, exposeDashboard, withdrawDashboard } from '../../api/exposures';
import { useHomeNetwork } from '../../api/home-network';
import { LINKS_HOST } from '../../api/links';
import { useObjects } from '../../api/live';
import type { Exposure, Route } from '../../api/resources';
import { ExposeButton, ExposureState } from '../../components/exposure';
import { LinksExposure } from '../../components/links-exposure';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Fact, Facts } from '../../ui/facts';

const texts = t.exposure;
/** Both states of the row have this button in the same place, so that its sheet stays open for the approval. */
const DASHBOARD = {
  name: texts.theDashboard,
  warnings: [texts.warnings.dashboard],
  expose: exposeDashboard,
  metadata: { namespace: 'system', name: 'dashboard' },
};

export function Exposures({ routes }: { routes: Route[] }) {
  const { items } = useObjects<Exposure>('exposures');
  const [{ domain }, home] = [useDomain(), useHomeNetwork()];
  if (items.length === 0 && (!domain || (home?.spec.reach ?? 'Home') !== 'Home')) return null;
  const dashboard = items.find(({ spec }) => spec.host === DASHBOARD_HOST);
  const isServed = dashboard?.status?.approved && domain?.status?.certificate;
  const urlOf = ({ spec }: Exposure) => {
    const status = routes.find((route) => route.spec.hosts.includes(spec.host))?.status;
    return status?.exposed ? `https://${status.domainHost}` : undefined;
  };
  return (
    <section className="address-section" aria-label={texts.title}>
      <h2>{texts.title}</h2>
      <p className="soft lead">{texts.lead}</p>
      <Facts>
        {items
          .filter((exposure) => exposure !== dashboard && exposure.spec.host !== LINKS_HOST)
          .map((exposure) => (
            <Fact
              key={exposure.metadata.uid}
              label={exposure.metadata.name}
              action={<a href={paths.app(exposure.metadata)}>{t.shell.change}</a>}
            >
              <ExposureState exposure={exposure} url={urlOf(exposure)} />
            </Fact>
          ))}
        <LinksExposure />
        {dashboard ? (
          <Fact label={texts.dashboard} action={<ExposeButton {...DASHBOARD} withdraw={withdrawDashboard} />}>
            <ExposureState exposure={dashboard} url={isServed ? `https://hearth.${domain.spec.name}` : undefined} />
          </Fact>
        ) : (
          <Fact label={texts.dashboard} action={<ExposeButton {...DASHBOARD} />}>
            {texts.no}
          </Fact>
        )}
      </Facts>
    </section>
  );
}
