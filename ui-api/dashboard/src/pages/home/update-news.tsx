import type { App } from '../../api/resources';
import { list } from '../../components/issue-words';
import { appName } from '../../kinds/app/status';
import { Row } from '../../kinds/app/updates/rows';
import { endedWithin } from '../../kinds/app/updates/status';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Mark } from '../../ui/mark';

const texts = t.update.home;

/** What was updated overnight. An update that is available is a mark on its tile, and one that failed is an issue. */
export function UpdateNews({ apps, now }: { apps: App[]; now: Date }) {
  const overnight = apps.filter((app) => {
    const { trigger, phase } = app.status?.update ?? {};
    return trigger === 'Auto' && phase === 'Succeeded' && endedWithin(app, 1, now);
  });
  if (overnight.length === 0) return null;
  return (
    <section className="news">
      <h2 className="sr">{t.update.page.title}</h2>
      <ul className="updates">
        <Row
          icon={<Mark name="ready" />}
          title={texts.overnight(list(overnight.map(appName)))}
          actions={
            <a className="btn plain" href={paths.updates}>
              {texts.see}
            </a>
          }
        />
      </ul>
    </section>
  );
}
