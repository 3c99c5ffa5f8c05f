import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { type Change, loadHistory } from '../../api/history';
import { usePeopleNames } from '../../api/people';
import type { App } from '../../api/resources';
import { FieldDifference } from '../../components/field-difference';
import { useConnectionReason } from '../../components/use-action';
import { fieldName } from '../../lib/field-name';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Failure, Loading } from '../../ui/states';
import { Time } from '../../ui/time';
import { describeChange } from './changes';
import { PutBackDialog } from './put-back-dialog';
import { useExistingApp } from './use-app';

const texts = t.details.changes;

export default function ChangesTab() {
  const { app } = useExistingApp();
  const { metadata } = app;
  const [chosen, setChosen] = useState<Change<App['spec']>>();
  const { data, error, refetch } = useQuery({
    // The resourceVersion would also change with every status.
    queryKey: ['history', 'apps', metadata.namespace, metadata.name, metadata.generation, metadata.annotations],
    queryFn: () => loadHistory<App['spec']>('apps', metadata),
    placeholderData: (previous) => previous,
  });
  if (error) return <Failure title={t.shell.loadFailed(texts.what)} error={error} onRetry={() => void refetch()} />;
  if (!data) return <Loading lines={6} />;
  const [latest, before] = data;
  // A pause or a check leaves the spec as it is, so there is nothing to undo.
  const undoTarget = latest?.verb === 'update' && latest.generation !== before?.generation ? before : undefined;
  return (
    <>
      <ul className="changes" style={{ marginTop: 24 }}>
        {data.map((change, index) => (
          <ChangeRow
            key={change.resourceVersion}
            change={change}
            isCurrent={index === 0}
            onPutBack={index > 0 ? () => setChosen(change) : undoTarget && (() => setChosen(undoTarget))}
          />
        ))}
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
      <b>{describeChange(change, usePeopleNames())}</b>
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
