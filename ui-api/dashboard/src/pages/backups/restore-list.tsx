import { itemOf, useRestores, useTargets } from '../../api/backup-targets';
import { useObjects } from '../../api/live';
import { type Folder, HOUSEHOLD, type Restore } from '../../api/resources';
import { awaitsFiles, hasKeptFiles, isDiscarding } from '../../api/restores';
import { Row } from '../../kinds/app/updates/rows';
import { useHome } from '../../kinds/app/use-home';
import { useNow } from '../../lib/clock';
import { capitalise } from '../../lib/field-name';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Mark } from '../../ui/mark';
import { DiscardFilesButton, KeptFilesLine } from './kept-files';
import { RemoveRunButton, RunRow } from './run-row';
import { describeSource, sourceNotes } from './source';
import { isFinished, leftOutOf, restoreSubject, runMessages } from './status';
import { useItems } from './use-items';
import { type Awaiting, AwaitingRow, WaitingRow } from './waiting-rows';

const texts = t.backups.run;
const SHOWN_FOR_MS = 24 * 60 * 60_000;

/** A failed restore stays until it is dismissed, and so does one that has kept files. The result of a good restore test is on its target. */
export function RestoreList({ isShown }: { isShown?: (restore: Restore) => boolean }) {
  const now = useNow();
  const isNews = ({ spec, status }: Restore) =>
    status?.phase !== 'Succeeded' || (!spec.test && now.getTime() - Date.parse(status.finishedAt ?? '') < SHOWN_FOR_MS);
  const created = ({ metadata }: Restore) => metadata.creationTimestamp ?? '';
  const restores = useRestores()
    .items.filter((restore) => isNews(restore) || hasKeptFiles(restore))
    .filter(isShown ?? (() => true))
    .sort((a, b) => created(b).localeCompare(created(a)));
  const awaiting = useAwaiting().filter(() => !isShown);
  const target = useTargets().items[0]?.metadata.name;
  if (restores.length + awaiting.length === 0) return null;
  return (
    <section aria-label={texts.restores}>
      <h2>{texts.restores}</h2>
      <ul className="updates">
        {restores.map((restore) => (
          <RestoreRow key={restore.metadata.uid} restore={restore} />
        ))}
        {awaiting.map((object) => (
          <AwaitingRow key={object.metadata.uid} {...object} target={target} />
        ))}
      </ul>
    </section>
  );
}

/** What waits for its files, and is in no restore that is under way. */
function useAwaiting(): Awaiting[] {
  const running = useRestores().items.filter((restore) => !isFinished(restore));
  const inWork = running.flatMap(({ status }) => status?.items ?? []).map(({ item }) => item);
  const folders = useObjects<Folder>('folders').items.map(({ metadata }): Awaiting => ({ kind: 'folder', metadata }));
  const apps = useHome().apps.map(({ metadata }): Awaiting => ({ kind: 'app', metadata }));
  return [...folders, ...apps].filter((it) => awaitsFiles(it) && !inWork.includes(itemOf(it.kind, it.metadata)));
}

function RestoreRow({ restore }: { restore: Restore }) {
  const { nameOf } = useItems();
  const { spec, status } = restore;
  const subject = restoreSubject(spec, nameOf);
  const items = status?.items ?? [];
  const source = items.find((item) => item.source)?.source;
  const sources = [...(source ? [describeSource(source)] : []), ...sourceNotes(items, nameOf)].map((line) => (
    <p key={line} className="small soft">
      {line}
    </p>
  ));
  if (!isFinished(restore)) {
    const title = (spec.test ? texts.testing : texts.restoring)(subject);
    const isWaiting = items.find(({ phase }) => !['Succeeded', 'NotStarted', 'Failed'].includes(phase))?.waitingFor;
    if (isWaiting) return <WaitingRow {...{ restore, title }}>{sources}</WaitingRow>;
    return (
      <RunRow run={restore} title={title}>
        {sources}
      </RunRow>
    );
  }
  const hasFailed = status?.phase === 'Failed';
  const isDown = status?.items?.some(({ phase }) => phase === 'NotStarted');
  const title = (hasFailed ? texts.restoreFailed : isDown ? texts.notStarted : texts.restored)(subject);
  const mark = hasFailed ? 'fault' : isDown ? 'flaw' : 'ready';
  const [name = '', namespace = HOUSEHOLD] = spec.item.split('/').slice(1).toReversed();
  const keepsFiles = hasKeptFiles(restore);
  const actions = (
    <>
      {!hasFailed && spec.item.startsWith('app/') && (
        <a className="btn" href={paths.app({ namespace, name: spec.as ?? name })}>
          {texts.seeApp}
        </a>
      )}
      {keepsFiles && !isDiscarding(restore) && <DiscardFilesButton restore={restore} about={title} />}
      <RemoveRunButton
        run={restore}
        label={keepsFiles && !hasFailed ? t.restores.keptFiles.keep : texts.dismiss}
        about={title}
      />
    </>
  );
  const leftOut = leftOutOf(restore, nameOf).map((line) => `${t.backups.target.leftOut}: ${line}`);
  return (
    <Row icon={<Mark name={mark} />} title={title} at={status?.finishedAt} actions={actions}>
      {sources}
      {[...runMessages(restore, nameOf), ...leftOut].map((line, index) => (
        <p key={index}>{capitalise(line)}</p>
      ))}
      {keepsFiles && <KeptFilesLine restore={restore} />}
    </Row>
  );
}
