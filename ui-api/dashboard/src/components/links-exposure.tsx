/** Whether links to files work on the internet, for admins. One approval covers all links. */
import { useDomain } from '../api/domain';
import { exposeLinks, LINKS_EXPOSURE, LINKS_HOST, withdrawLinks } from '../api/links';
import { useObjects } from '../api/live';
import type { Exposure } from '../api/resources';
import { t } from '../texts/texts';
import { Fact } from '../ui/facts';
import { ExposeButton, ExposureState } from './exposure';

export function LinksExposure() {
  const { domain } = useDomain();
  const exposure = useObjects<Exposure>('exposures').items.find(({ spec }) => spec.host === LINKS_HOST);
  const isServed = exposure?.status?.approved && domain?.status?.certificate;
  const url = isServed ? `https://${LINKS_HOST.replace('local', domain.spec.name)}` : undefined;
  const action = (
    <ExposeButton
      name={t.links.theLinks}
      warnings={[t.links.warning]}
      expose={exposeLinks}
      metadata={LINKS_EXPOSURE}
      withdraw={exposure && withdrawLinks}
    />
  );
  return (
    <Fact label={t.links.label} action={action}>
      {exposure ? <ExposureState exposure={exposure} url={url} /> : t.links.atHome}
    </Fact>
  );
}
