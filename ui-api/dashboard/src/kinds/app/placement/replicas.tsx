/** How many replicas of an app work, and on which machines they may. */
import { useId } from 'react';
import { useSwarmMembers } from '../../../api/machines';
import type { App } from '../../../api/resources';
import { isMember } from '../../../api/role';
import { list } from '../../../components/issue-words';
import { MachineApproval } from '../../../components/machine-approval';
import { SheetButton } from '../../../components/sheet-button';
import { useAction } from '../../../components/use-action';
import { t } from '../../../texts/texts';
import { Button } from '../../../ui/button';
import { Fact } from '../../../ui/facts';
import { Field } from '../../../ui/field';
import { Sheet } from '../../../ui/sheet';
import { Failure } from '../../../ui/states';
import { patchApp } from '../actions';
import { appName } from '../status';

const texts = t.machines.replicas;
const MAX_REPLICAS = 100;

export function ReplicasFact({ app }: { app: App }) {
  const { ready = 0, nodes = [] } = app.status?.replicas ?? {};
  const waiting = useSwarmMembers().filter(({ status }) => status?.reason === 'ApprovalRequired');
  const action = !isMember() && (
    <SheetButton look="link" sheet={(onClose) => <ScaleSheet {...{ app, onClose }} />}>
      {t.shell.change}
      <span className="sr"> {texts.label}</span>
    </SheetButton>
  );
  return (
    <Fact label={texts.label} action={action}>
      {texts.working(ready, app.spec.replicas ?? 1)}
      {nodes.length > 0 && <p>{texts.on(list([...new Set(nodes)]))}</p>}
      {waiting.length > 0 && (
        <>
          <p>{texts.risk}</p>
          <MachineApproval machine={list(waiting.map(({ metadata }) => metadata.name))} />
        </>
      )}
    </Fact>
  );
}

function ScaleSheet({ app, onClose }: { app: App; onClose: () => void }) {
  const form = useId();
  const action = useAction((replicas: number) => patchApp(app, { spec: { replicas } }), onClose);
  const foot = (
    <>
      <span />
      <Button look="main" type="submit" form={form} unavailable={action.unavailable}>
        {t.shell.save}
      </Button>
    </>
  );
  return (
    <Sheet isOpen {...{ onClose, foot }} title={texts.question(appName(app))}>
      <form
        id={form}
        onSubmit={(event) => {
          event.preventDefault();
          action.run(Number(new FormData(event.currentTarget).get('replicas')));
        }}
      >
        <Field
          data-autofocus
          required
          name="replicas"
          type="number"
          min={1}
          max={MAX_REPLICAS}
          label={texts.label}
          hint={texts.hint}
          defaultValue={app.spec.replicas ?? 1}
        />
      </form>
      {action.error && <Failure title={t.settings.notSaved} error={action.error} />}
    </Sheet>
  );
}
