/** Where an app runs, and moving it. */
import { useState } from 'react';
import { itemOf } from '../../../api/backup-targets';
import { useObjects } from '../../../api/live';
import { ANY, machineOf, useDestinations, useFurtherMachine } from '../../../api/machines';
import type { App, Move } from '../../../api/resources';
import { isMember } from '../../../api/role';
import { list } from '../../../components/issue-words';
import { SheetButton } from '../../../components/sheet-button';
import { useAction } from '../../../components/use-action';
import { folderName } from '../../../lib/folder-name';
import { paths } from '../../../paths';
import { t } from '../../../texts/texts';
import { Button } from '../../../ui/button';
import { Fact } from '../../../ui/facts';
import { Select } from '../../../ui/field';
import { Mark } from '../../../ui/mark';
import { Sheet } from '../../../ui/sheet';
import { Failure } from '../../../ui/states';
import { hasOwnPorts } from '../access';
import { patchApp } from '../actions';
import { appName, unknownSince } from '../status';
import { DiskChoice } from './disk-choice';
import { MoveList } from './move-list';
import { ReplicasFact } from './replicas';
import { moveState } from './status';

const texts = t.machines.move;

export default function Placement({ app }: { app: App }) {
  return app.spec.node === ANY ? <ReplicasFact app={app} /> : <MachineFact app={app} />;
}

function MachineFact({ app }: { app: App }) {
  const machine = machineOf(app);
  const address = useFurtherMachine(machine)?.status?.address;
  const destinations = useDestinations(machine);
  const moves = useObjects<Move>('moves').items.filter(({ spec }) => spec.instance === app.metadata.uid);
  // Deleting an unfinished copy may wait for a dead machine, and hinders no move to another.
  const isMoving = moves.some((move) => moveState(move, app) === 'moving' && move.status?.phase !== 'Discarding');
  const action = !isMember() && !isMoving && !unknownSince(app) && destinations.length > 0 && (
    <SheetButton look="link" sheet={(onClose) => <MoveSheet {...{ app, destinations, onClose }} />}>
      {texts.start}
    </SheetButton>
  );
  return (
    <Fact label={t.machines.machine} action={action}>
      {isMember() ? machine : <a href={paths.machines}>{machine}</a>}
      {address && hasOwnPorts(app) && <p>{t.machines.portsAt(address)}</p>}
      <MoveList moves={moves} />
    </Fact>
  );
}

function MoveSheet({ app, destinations, onClose }: { app: App; destinations: string[]; onClose: () => void }) {
  const [{ node, disk }, choose] = useState<{ node: string; disk?: string }>({ node: destinations[0] ?? '' });
  const action = useAction(() => patchApp(app, { spec: { node, storage: disk ?? null } }), onClose);
  const folders = (app.spec.permissions?.folders ?? []).map(({ folder }) => folderName(folder));
  const obstacle = folders.length > 0 && texts.folders(list([...new Set(folders)]));
  const [isUndecided, setUndecided] = useState(false);
  const foot = (
    <>
      <Button look="plain" onClick={onClose}>
        {texts.keep(machineOf(app))}
      </Button>
      <Button
        look="main"
        unavailable={action.unavailable || obstacle || (isUndecided && t.safety.disks.choose)}
        onClick={() => action.run()}
      >
        {texts.confirm(node)}
      </Button>
    </>
  );
  return (
    <Sheet isOpen {...{ onClose, foot }} title={texts.question(appName(app))}>
      {obstacle && <Mark name="need">{obstacle}</Mark>}
      <Select label={texts.to} value={node} onChange={({ target }) => choose({ node: target.value })}>
        {destinations.map((name) => (
          <option key={name}>{name}</option>
        ))}
      </Select>
      <DiskChoice
        key={node}
        machine={node}
        item={itemOf('app', app.metadata)}
        onUndecided={setUndecided}
        disk={disk}
        onChange={(disk) => choose({ node, disk })}
      />
      <p>{texts.how}</p>
      <p className="soft">
        {texts.noUndo} {hasOwnPorts(app) && texts.ports}
      </p>
      {action.error && <Failure title={texts.failed(appName(app), node)} error={action.error} />}
    </Sheet>
  );
}
