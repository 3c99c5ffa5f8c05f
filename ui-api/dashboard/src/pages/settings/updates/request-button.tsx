import { use } from 'react';
import { useMachineUpdates } from '../../../api/machine-updates';
import { ShownMachine } from '../../../api/machines';
import { useAction } from '../../../components/use-action';
import { t } from '../../../texts/texts';
import { Button } from '../../../ui/button';
import { Failure } from '../../../ui/states';

interface Props {
  send: (machine: string) => Promise<unknown>;
  unavailable?: string | false;
  look?: 'main';
  children: string;
}

/** Sends a request about updates, and loads their state again. */
export function RequestButton({ send, unavailable, look, children }: Props) {
  const { refetch } = useMachineUpdates();
  const machine = use(ShownMachine);
  const action = useAction(() => send(machine).finally(refetch));
  return (
    <>
      <div className="acts">
        <Button look={look} unavailable={action.unavailable || unavailable} onClick={() => action.run()}>
          {children}
        </Button>
      </div>
      {action.error && <Failure title={t.settings.power.failed} error={action.error} />}
    </>
  );
}
