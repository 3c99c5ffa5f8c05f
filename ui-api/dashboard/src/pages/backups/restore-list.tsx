import { useRestores } from '../../api/backup-targets';
import { HOUSEHOLD, type Restore } from '../../api/resources';
import { Row } from '../../kinds/app/updates/rows';
import { useNow } from '../../lib/clock';
import { capitalise } from '../../lib/field-name';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Mark } from '../../ui/mark';
import { RemoveRunButton, RunRow } from './run-row';
import { isFinished, leftOutOf, restoreSubject, runMessages } from './status';
import { useItems } from './use-items';

const texts = t.backups.run;
const SHOWN_FOR_MS = 24 * 60 * 60_000;

/** A failed restore stays until it is dismissed. The result of a good restore test is on its target. */
export function RestoreList({ isShown = () => true }: { isShown?: (restore: Restore) => boolean }) {
  const now = useNow();
  const isNews = ({ spec, status }: Restore) =>
    status?.phase !== 'Succeeded' || (!spec.test && now.getTime() - Date.parse(status.finishedAt ?? '') < SHOWN_FOR_MS);
  const created = ({ metadata }: Restore) => metadata.creationTimestamp ?? '';
  const restores = useRestores()
    .items.filter(isNews)
    .filter(isShown)
    .sort((a, b) => created(b).localeCompare(created(a)));
  if (restores.length === 0) return null;
  return (
    <section aria-label={texts.restores}>
      <h2>{texts.restores}</h2>
      <ul className="updates">
        {restores.map((restore) => (
          <RestoreRow key={restore.metadata.uid} restore={restore} />
        ))}
      </ul>
    </section>
  );
}

function RestoreRow({ restore }: { restore: Restore }) {
  const { nameOf } = useItems();
  const { spec, status } = restore;
  const subject = restoreSubject(spec, nameOf);
  if (!isFinished(restore))
    return <RunRow run={restore} title={(spec.test ? texts.testing : texts.restoring)(subject)} />;
  const hasFailed = status?.phase === 'Failed';
  const isDown = status?.items?.some(({ phase }) => phase === 'NotStarted');
  const title = (hasFailed ? texts.restoreFailed : isDown ? texts.notStarted : texts.restored)(subject);
  const mark = hasFailed ? 'fault' : isDown ? 'flaw' : 'ready';
  const [name = '', namespace = HOUSEHOLD] = spec.item.split('/').slice(1).toReversed();
  const actions = (
    <>
      {!hasFailed && spec.item.startsWith('app/') && (
        <a className="btn" href={paths.app({ namespace, name: spec.as ?? name })}>
          {texts.seeApp}
        </a>
      )}
      <RemoveRunButton run={restore} label={texts.dismiss} about={title} />
    </>
  );
  const leftOut = leftOutOf(restore, nameOf).map((line) => `${t.backups.target.leftOut}: ${line}`);
  return (
    <Row icon={<Mark name={mark} />} title={title} at={status?.finishedAt} actions={actions}>
      {[...runMessages(restore, nameOf), ...leftOut].map((line, index) => (
        <p key={index}>{capitalise(line)}</p>
      ))}
    </Row>
  );
}
