/** What is on the internet, for admins. */
import { useDomain } from '../../api/domain';
import { DASHBOARD_HOST, exposeDashboard, withdrawDashboard } from '../../api/exposures';
import { useHomeNetwork } from '../../api/home-network';
import { useObjects } from '../../api/live';
import type { Exposure, Route } from '../../api/resources';
import { ExposeButton, ExposureState, WithdrawButton } from '../../components/exposure';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Fact, Facts } from '../../ui/facts';

const texts = t.exposure;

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
          .filter((exposure) => exposure !== dashboard)
          .map((exposure) => (
            <Fact
              key={exposure.metadata.uid}
              label={exposure.metadata.name}
              action={<a href={paths.app(exposure.metadata)}>{t.shell.change}</a>}
            >
              <ExposureState exposure={exposure} url={urlOf(exposure)} />
            </Fact>
          ))}
        {dashboard ? (
          <Fact label={texts.dashboard} action={<WithdrawButton withdraw={withdrawDashboard} />}>
            <ExposureState exposure={dashboard} url={isServed ? `https://hearth.${domain.spec.name}` : undefined} />
          </Fact>
        ) : (
          <Fact
            label={texts.dashboard}
            action={
              <ExposeButton name={texts.theDashboard} warnings={[texts.warnings.dashboard]} expose={exposeDashboard} />
            }
          >
            {texts.no}
          </Fact>
        )}
      </Facts>
    </section>
  );
}
