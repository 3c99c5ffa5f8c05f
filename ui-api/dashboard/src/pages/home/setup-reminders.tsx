import type { App } from '../../api/resources';
import { ConfirmSetupButton, SetupHint } from '../../kinds/app/setup';
import { appName, awaitsSetup } from '../../kinds/app/status';
import { Row } from '../../kinds/app/updates/rows';
import { t } from '../../texts/texts';
import { Mark } from '../../ui/mark';

const texts = t.access.setup;

/** The apps that the household cannot open yet, because nobody has confirmed that they are set up. */
export function SetupReminders({ apps }: { apps: App[] }) {
  const waiting = apps.filter((app) => awaitsSetup(app) && !app.metadata.deletionTimestamp);
  if (waiting.length === 0) return null;
  return (
    <section className="news">
      <h2 className="sr">{texts.label}</h2>
      <ul className="updates">
        {waiting.map((app) => (
          <Row
            key={app.metadata.uid}
            icon={<Mark name="wait" />}
            title={texts.reminder(appName(app))}
            actions={<ConfirmSetupButton app={app} />}
          >
            <SetupHint app={app} />
          </Row>
        ))}
      </ul>
    </section>
  );
}
