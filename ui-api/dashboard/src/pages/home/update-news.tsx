import type { App } from '../../api/resources';
import { list } from '../../components/issue-words';
import { appName } from '../../kinds/app/status';
import { UpdateAllButton } from '../../kinds/app/updates/buttons';
import { OFFER_ICON, Row } from '../../kinds/app/updates/rows';
import { endedWithin, hasOffer } from '../../kinds/app/updates/status';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Mark } from '../../ui/mark';

const texts = t.update.home;

/** What can be updated, and what was updated overnight. An update that failed is an issue instead. */
export function UpdateNews({ apps, now }: { apps: App[]; now: Date }) {
  const offered = apps.filter(hasOffer);
  const overnight = apps.filter((app) => {
    const { trigger, phase } = app.status?.update ?? {};
    return trigger === 'Auto' && phase === 'Succeeded' && endedWithin(app, 1, now);
  });
  if (offered.length + overnight.length === 0) return null;
  return (
    <section className="news">
      <h2 className="sr">{t.update.page.title}</h2>
      <ul className="updates">
        {offered.length > 0 && (
          <Row
            icon={OFFER_ICON}
            title={<a href={paths.updates}>{texts.available(list(offered.map(appName)))}</a>}
            actions={<UpdateAllButton apps={offered} />}
          />
        )}
        {overnight.length > 0 && (
          <Row
            icon={<Mark name="ready" />}
            title={texts.overnight(list(overnight.map(appName)))}
            actions={
              <a className="btn plain" href={paths.updates}>
                {texts.see}
              </a>
            }
          />
        )}
      </ul>
    </section>
  );
}
