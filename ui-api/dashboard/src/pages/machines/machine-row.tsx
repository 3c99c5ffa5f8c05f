/** One machine: how it is, what it runs, and what can be done with it. */
import { useObjects } from '../../api/live';
import {
  ANY,
  excludeFromSwarm,
  type ListedMachine,
  MAIN,
  machineOf,
  ShownMachine,
  useSwarmMembers,
} from '../../api/machines';
import { isAwake, useOverview } from '../../api/overview';
import type { Move, SwarmMember } from '../../api/resources';
import { IssueList } from '../../components/issue-list';
import { SheetButton } from '../../components/sheet-button';
import { useAction } from '../../components/use-action';
import { AppPicture } from '../../kinds/app/picture';
import { MoveList } from '../../kinds/app/placement/move-list';
import { appName } from '../../kinds/app/status';
import { useHome } from '../../kinds/app/use-home';
import { capitalise } from '../../lib/field-name';
import { dayAndTime } from '../../lib/format';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Tick } from '../../ui/field';
import { Mark, type MarkName } from '../../ui/mark';
import { Sheet } from '../../ui/sheet';
import { Updates } from '../settings/updates';
import { MachineLevels } from '../usage/glance';
import { RecoverSheet } from './recover-sheet';
import { RemoveSheet } from './remove-sheet';

const texts = t.machines;
const MARKS = { Good: 'ready', Warning: 'flaw', Failing: 'need', Unknown: 'wait' } as const;

interface MachineRowProps {
  machine: ListedMachine;
  onJoin: () => void;
}

function stateOf({ connection, disconnectedAt, health }: ListedMachine): [MarkName, string] {
  if (connection === 'Invited') return ['wait', texts.invited];
  if (disconnectedAt) return ['need', texts.unknownSince(dayAndTime(new Date(disconnectedAt)))];
  return [MARKS[health], t.app.marks[MARKS[health]]];
}

export function MachineRow({ machine, onJoin }: MachineRowProps) {
  const { name, connection, version, address } = machine;
  const [mark, state] = stateOf(machine);
  const moves = useObjects<Move>('moves').items.filter(({ spec }) => spec.from === name);
  const member = useSwarmMembers().find(({ metadata }) => metadata.name === name);
  const issues = (useOverview()?.issues ?? [])
    .filter(isAwake)
    .filter(({ params, cause }) => (params.machine ?? MAIN) === name && cause?.object.kind !== 'Move');
  const facts = [name === MAIN && texts.hasDashboard, version && `${t.shell.product} ${version}`, address];
  return (
    <li>
      <header>
        <h2>{name}</h2>
        <Mark name={mark}>{state}</Mark>
        <p className="small soft">{facts.filter(Boolean).join(' · ')}</p>
      </header>
      {connection === 'Disconnected' && <p>{t.reasons.MachineUnreachable?.advice}</p>}
      {connection === 'Connected' && <MachineLevels {...machine} busy={machine.processorsUsed} />}
      {connection !== 'Invited' && <Apps machine={name} />}
      {connection === 'Connected' && issues.length > 0 && <IssueList issues={issues} />}
      <MoveList moves={moves} />
      {member && name !== MAIN && <Membership member={member} />}
      <Actions {...{ machine, onJoin }} />
    </li>
  );
}

function Apps({ machine }: { machine: string }) {
  const apps = useHome().apps.filter((app) =>
    app.spec.node === ANY ? app.status?.replicas?.nodes?.includes(machine) : machineOf(app) === machine,
  );
  if (apps.length === 0) return <p className="soft">{texts.noApps}</p>;
  return (
    <ul className="machine-apps" aria-label={t.home.apps}>
      {apps.map((app) => (
        <li key={app.metadata.uid}>
          <a href={paths.app(app.metadata)}>
            <AppPicture app={app} />
            {appName(app)}
          </a>
        </li>
      ))}
    </ul>
  );
}

function Membership({ member }: { member: SwarmMember }) {
  const { run, error } = useAction((isOn: boolean) => excludeFromSwarm(member, !isOn));
  const hint = capitalise(member.status?.obstacle ?? '');
  return (
    <Tick
      label={texts.replicas.allow}
      hint={hint}
      problem={error?.message}
      checked={!member.spec.excluded}
      onChange={run}
    />
  );
}

function Actions({ machine: { name, connection }, onJoin }: MachineRowProps) {
  const updates = (onClose: () => void) => (
    <Sheet isOpen onClose={onClose} title={name}>
      <ShownMachine value={name}>
        <Updates />
      </ShownMachine>
    </Sheet>
  );
  return (
    <div className="acts">
      {connection === 'Disconnected' && (
        <SheetButton sheet={(onClose) => <RecoverSheet {...{ name, onClose }} />}>{texts.recover.start}</SheetButton>
      )}
      {connection === 'Connected' ? (
        <>
          <a className="btn plain" href={paths.ofMachine(paths.usage, name)}>
            {t.usage.title}
          </a>
          <a className="btn plain" href={paths.ofMachine(paths.disks, name)}>
            {texts.storage}
          </a>
          <SheetButton look="plain" sheet={updates}>
            {t.machineUpdates.title}
          </SheetButton>
        </>
      ) : (
        <Button look="plain" onClick={onJoin}>
          {texts.add.again}
        </Button>
      )}
      {name !== MAIN && (
        <SheetButton
          look="plain"
          sheet={(onClose) => <RemoveSheet {...{ name, onClose }} hasJoined={connection !== 'Invited'} />}
        >
          {texts.remove.start}
        </SheetButton>
      )}
    </div>
  );
}
