import { useNavigate, useSearch } from '@tanstack/react-router';
import { useState } from 'react';
import { type ListedMachine, useListedMachines } from '../../api/machines';
import { list } from '../../components/issue-words';
import { useConnectionReason } from '../../components/use-action';
import { useTitle } from '../../components/use-title';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Failure, Loading } from '../../ui/states';
import { RestoreList } from '../backups/restore-list';
import { AddSheet } from './add-sheet';
import { MachineRow } from './machine-row';
import './machines.css';

const texts = t.machines;

function sentenceOf(machines: ListedMachine[]): string {
  const silent = machines.filter(({ connection }) => connection === 'Disconnected').map(({ name }) => name);
  if (silent.length > 0) return texts.silent(list(silent));
  return texts.count(machines.filter(({ connection }) => connection === 'Connected').length);
}

export default function MachinesPage() {
  const { data: machines, error, refetch } = useListedMachines();
  const unavailable = useConnectionReason();
  const navigate = useNavigate();
  const { add } = useSearch({ strict: false }) as { add?: unknown };
  // The sheet is here, because it has to outlast the button of a machine that connects.
  const [adding, setAdding] = useState<{ existing?: string } | undefined>(add ? {} : undefined);
  const close = () => {
    setAdding(undefined);
    if (add) void navigate({ to: paths.machines, replace: true });
  };
  useTitle(texts.title);
  return (
    <>
      <h1>{machines ? sentenceOf(machines) : texts.title}</h1>
      <p className="soft lead">{texts.lead}</p>
      <div className="acts">
        <Button look="main" unavailable={unavailable} onClick={() => setAdding({})}>
          {texts.add.title}
        </Button>
        <a className="btn plain" href={paths.manual('machines/join')} target="_blank" rel="noreferrer">
          {t.shell.manual}
        </a>
      </div>
      {error && <Failure title={t.shell.loadFailed(texts.title)} error={error} onRetry={() => void refetch()} />}
      {!machines && !error && <Loading lines={4} />}
      <ul className="machine-list">
        {machines?.map((machine) => (
          <MachineRow key={machine.name} machine={machine} onJoin={() => setAdding({ existing: machine.name })} />
        ))}
      </ul>
      <RestoreList isShown={({ spec }) => Boolean(spec.node)} />
      {adding && <AddSheet {...adding} onClose={close} />}
    </>
  );
}
