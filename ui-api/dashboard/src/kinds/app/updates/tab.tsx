import { History } from 'lucide-react';
import type { App } from '../../../api/resources';
import { bytes, dayAndTime } from '../../../lib/format';
import { shortImage } from '../../../lib/images';
import { paths } from '../../../paths';
import { t } from '../../../texts/texts';
import { Loading } from '../../../ui/states';
import { useExistingApp } from '../use-app';
import { RollbackButton } from './buttons';
import { CheckButton } from './check';
import { DiscardButton } from './discard';
import { FailedLogs } from './failed-logs';
import { PolicyTick } from './policy-tick';
import { FailedCheckRow, OfferRow, OutcomeRow, ProgressRow, Row } from './rows';
import { updateProgress, windowOf } from './status';
import { useCopies } from './use-copies';

const texts = t.update;

export default function UpdatesTab() {
  const { app } = useExistingApp();
  const { available, updateCheck, update } = app.status ?? {};
  const hasNews = available || updateCheck?.error || update?.held || updateProgress(app);
  const { start, end } = windowOf(app);
  return (
    <div className="two">
      <div>
        <section>
          <h2>{hasNews ? texts.page.title : texts.check.none}</h2>
          <ul className="updates">
            <ProgressRow app={app} />
            <OfferRow app={app} />
            <FailedCheckRow app={app} />
            <OutcomeRow app={app} />
          </ul>
          <div className="acts">
            <CheckButton apps={[app]} />
          </div>
        </section>
        <FailedLogs app={app} />
        <section>
          <h2>{texts.copies.title}</h2>
          <Copies app={app} />
        </section>
      </div>
      <aside>
        <h2>{texts.policy.title}</h2>
        <PolicyTick
          app={app}
          label={texts.policy.automatic}
          hint={`${texts.policy.window(start, end)} ${texts.policy.hint}`}
        />
        <p className="lead">
          <a href={paths.app(app.metadata, 'configuration')}>{texts.policy.more}</a>
        </p>
      </aside>
    </div>
  );
}

function Copies({ app }: { app: App }) {
  const { copies, isComplete } = useCopies(app);
  if (!isComplete) return <Loading lines={2} />;
  if (copies.length === 0) return <p className="soft">{texts.copies.none}</p>;
  return (
    <ul className="updates">
      {copies.map((copy) => {
        const { metadata, spec, status, images } = copy;
        const size = bytes(status?.bytes ?? 0);
        return (
          <Row
            key={metadata.uid}
            icon={<History className="i soft" aria-hidden="true" />}
            title={texts.copies.reasons[spec.reason]}
            at={status?.takenAt}
            actions={
              <>
                <RollbackButton app={app} to={metadata.name} label={t.details.changes.goBack} />
                {!status?.expiresAt && <DiscardButton snapshot={copy} />}
              </>
            }
          >
            <p>{images.map(shortImage).join(', ')}</p>
            <p>
              {status?.expiresAt
                ? texts.copies.kept(size, dayAndTime(new Date(status.expiresAt)))
                : texts.copies.keptUntilDiscarded(size)}
            </p>
          </Row>
        );
      })}
    </ul>
  );
}
