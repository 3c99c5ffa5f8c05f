import { useQuery } from '@tanstack/react-query';
import { lazy, Suspense, useState } from 'react';
import { openedBundle } from '../../api/bundle';
import { type Change, loadHistory } from '../../api/history';
import { useObjects } from '../../api/live';
import type { App, Event } from '../../api/resources';
import { useListedUsers, useUserNames } from '../../api/users';
import { FieldDifference } from '../../components/field-difference';
import { useConnectionReason } from '../../components/use-action';
import { fieldName } from '../../lib/field-name';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Sentence } from '../../ui/sentence';
import { Failure, Loading } from '../../ui/states';
import { Time } from '../../ui/time';
import { describeChange } from './changes';
import { type FileChange, findFileChange, isLatestEdit } from './file-changes';
import { isFailedUpdate, sinceInstallation } from './installation';
import { PutBackDialog } from './put-back-dialog';
import { useExistingApp } from './use-app';

const FileEditDiff = lazy(async () => ({ default: (await import('./file-edit')).FileEditDiff }));
const RevertFileDialog = lazy(async () => ({ default: (await import('./file-edit')).RevertFileDialog }));

const texts = t.details.changes;

export default function ChangesTab() {
  const { app } = useExistingApp();
  const { metadata } = app;
  const [chosen, setChosen] = useState<Change<App['spec']>>();
  const { data, error, refetch } = useQuery({
    // The resourceVersion would also change with every status.
    queryKey: ['history', 'apps', metadata.namespace, metadata.name, metadata.generation, metadata.annotations],
    queryFn: () => loadHistory<App['spec']>('apps', metadata),
    select: sinceInstallation<Change<App['spec']>>,
    placeholderData: (previous) => previous,
  });
  const users = useListedUsers();
  const events = useObjects<Event & { apiVersion: string; kind: string; spec: unknown }>(
    `events/${metadata.namespace}`,
  );
  if (error) return <Failure title={t.shell.loadFailed(texts.what)} error={error} onRetry={() => void refetch()} />;
  if (!data) return <Loading lines={6} />;
  const [latest, before] = data;
  // A pause or a check leaves the spec as it is, so there is nothing to undo.
  const undoTarget = latest?.verb === 'update' && latest.generation !== before?.generation ? before : undefined;
  const installedAt = data.at(-1)?.at ?? '';
  const failures = events.items
    .filter((event) => isFailedUpdate(event, metadata.uid, installedAt))
    .sort((a, b) => b.lastTimestamp.localeCompare(a.lastTimestamp));
  // The times of events are rounded down to the second.
  const causeOf = ({ lastTimestamp }: Event) =>
    data.find(({ at }) => Date.parse(at) < Date.parse(lastTimestamp) + 1000);
  const row = (change: Change<App['spec']>, index: number) => {
    const fileChange = findFileChange(change);
    if (fileChange) {
      const isLatest = isLatestEdit(data, index);
      return <FileChangeRow key={change.resourceVersion} {...{ app, change, fileChange, isLatest }} />;
    }
    // Going back to an entry with the current configuration would change nothing.
    const target = index === 0 ? undoTarget : change.generation !== latest?.generation && change;
    return (
      <ChangeRow
        key={change.resourceVersion}
        change={change}
        isCurrent={index === 0}
        onPutBack={target ? () => setChosen(target) : undefined}
      />
    );
  };
  return (
    <>
      <ul className="changes" aria-busy={users.isLoading} style={{ marginTop: 24 }}>
        {data.flatMap((change, index) => [
          ...failures
            .filter((event) => causeOf(event) === change)
            .map(({ metadata, message, lastTimestamp }) => (
              <li key={metadata.name}>
                <b>
                  <Sentence>{message}</Sentence>
                </b>
                <Time at={lastTimestamp} />
              </li>
            )),
          row(change, index),
        ])}
      </ul>
      {chosen && <PutBackDialog app={app} change={chosen} onClose={() => setChosen(undefined)} />}
    </>
  );
}

interface ChangeRowProps {
  change: Change<App['spec']>;
  isCurrent: boolean;
  onPutBack?: () => void;
}

function ChangeRow({ change, isCurrent, onPutBack }: ChangeRowProps) {
  const unavailable = useConnectionReason();
  const [isOpen, setOpen] = useState(false);
  return (
    <li>
      <b>{describeChange(change, useUserNames())}</b>
      <Time at={change.at} />
      <div className="acts">
        <Button look="link" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {isOpen ? texts.hide : texts.show}
        </Button>
        {onPutBack && (
          <Button look="link" unavailable={unavailable} onClick={onPutBack}>
            {isCurrent ? texts.undo : texts.goBack}
          </Button>
        )}
      </div>
      {isOpen && (
        <div className="difference">
          {change.differences.map((difference) => (
            <div key={difference.field}>
              <h4>{fieldName(difference.field)}</h4>
              <FieldDifference difference={difference} />
            </div>
          ))}
        </div>
      )}
    </li>
  );
}

interface FileChangeRowProps {
  app: App;
  change: Change;
  fileChange: FileChange;
  isLatest: boolean;
}

function FileChangeRow({ app, change, fileChange: { verb, file }, isLatest }: FileChangeRowProps) {
  const unavailable = useConnectionReason();
  const [isOpen, setOpen] = useState(false);
  const [isReverting, setReverting] = useState(false);
  const words = t.remedies.fileEdit;
  return (
    <li>
      <b>{describeChange(change, useUserNames())}</b>
      <Time at={change.at} />
      {verb === 'edited' && !openedBundle() && (
        <div className="acts">
          <Button look="link" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            {isOpen ? texts.hide : texts.show}
          </Button>
          {isLatest && (
            <Button look="link" unavailable={unavailable} onClick={() => setReverting(true)}>
              {words.revert}
            </Button>
          )}
        </div>
      )}
      <Suspense>
        {isOpen && (
          <div className="difference">
            {isLatest ? <FileEditDiff {...{ app, file }} /> : <p className="small soft">{words.older}</p>}
          </div>
        )}
        {isReverting && <RevertFileDialog {...{ app, file }} onClose={() => setReverting(false)} />}
      </Suspense>
    </li>
  );
}
