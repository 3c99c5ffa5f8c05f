/** Moves that are under way or have failed, and the data that apps left on a lost machine. */

import { discardLeftData, machineOf, retryMove } from '../../../api/machines';
import type { App, Move } from '../../../api/resources';
import { isMember } from '../../../api/role';
import { MachineApproval } from '../../../components/machine-approval';
import { SheetButton } from '../../../components/sheet-button';
import { useAction } from '../../../components/use-action';
import { capitalise } from '../../../lib/field-name';
import { bytes } from '../../../lib/format';
import { displayName } from '../../../lib/known-apps';
import { plainMessage } from '../../../lib/plain-message';
import { t } from '../../../texts/texts';
import { Button } from '../../../ui/button';
import { Mark } from '../../../ui/mark';
import { ProgressBar } from '../../../ui/progress';
import { Sentence } from '../../../ui/sentence';
import { Sheet } from '../../../ui/sheet';
import { Failure } from '../../../ui/states';
import { patchApp } from '../actions';
import { appName } from '../status';
import { useHome } from '../use-home';
import { canCancel, moveState } from './status';
import './move-list.css';

const { move: texts, left } = t.machines;

export function MoveList({ moves }: { moves: Move[] }) {
  const { apps } = useHome();
  const rows = moves.flatMap((move) => {
    const app = apps.find(({ metadata }) => metadata.uid === move.spec.instance);
    const state = moveState(move, app);
    const name = app ? appName(app) : displayName(move.spec.app);
    if (state === 'left') return <LeftRow key={move.metadata.uid} {...{ move, name }} />;
    return state && app ? <MoveRow key={move.metadata.uid} {...{ move, app }} hasFailed={state === 'failed'} /> : [];
  });
  return rows.length > 0 && <ul className="move-list">{rows}</ul>;
}

function MoveRow({ move, app, hasFailed }: { move: Move; app: App; hasFailed: boolean }) {
  const { from, to } = move.spec;
  const { phase = 'Preparing', summary, reason, message, failure, progress } = move.status ?? {};
  const { run, unavailable, error } = useAction((send: () => Promise<unknown>) => send());
  const storage = (machineOf(app) === from && app.status?.storage) || null;
  const cancel = () => patchApp(app, { spec: { node: from, storage } });
  const title =
    app.spec.node === to ? (failure ? texts.failed : texts.title)(appName(app), to) : texts.ended(appName(app), to);
  const needsApproval = reason === 'ApprovalRequired';
  const obstacle = failure || (summary !== 'Progressing' && !needsApproval && message);
  const [done, of] = [progress?.done ?? 0, progress?.of ?? 0];
  return (
    <li>
      <Mark name={summary === 'NeedsYou' ? 'need' : obstacle ? 'wait' : 'busy'}>
        <b>{title}</b>
      </Mark>
      <p role="status">
        {obstacle ? <Sentence>{capitalise(plainMessage(obstacle))}</Sentence> : !needsApproval && texts.phases[phase]}
      </p>
      {failure && <p>{texts.phases[phase]}</p>}
      {needsApproval && <MachineApproval machine={to} />}
      {of > 0 && <ProgressBar done={done / of} label={title} />}
      {of > 0 && <p>{t.app.amount(bytes(done), bytes(of))}</p>}
      {!isMember() && canCancel(move, app) && (
        <div className="acts">
          {hasFailed && (
            <Button unavailable={unavailable} onClick={() => run(() => retryMove(move))}>
              {t.shell.tryAgain}
            </Button>
          )}
          <Button look="plain" unavailable={unavailable} onClick={() => run(cancel)}>
            {texts.keep(from)}
          </Button>
        </div>
      )}
      {error && <Failure title={t.settings.notSaved} error={error} />}
    </li>
  );
}

function LeftRow({ move, name }: { move: Move; name: string }) {
  const { from, discard } = move.spec;
  return (
    <li>
      <Mark name={discard ? 'removing' : 'need'}>
        <b>{left.title(name, from)}</b>
      </Mark>
      <p>{discard ? left.deleting : left.why}</p>
      {!isMember() && !discard && (
        <div className="acts">
          <SheetButton sheet={(onClose) => <DiscardSheet {...{ move, name, onClose }} />}>{left.decide}</SheetButton>
        </div>
      )}
    </li>
  );
}

function DiscardSheet({ move, name, onClose }: { move: Move; name: string; onClose: () => void }) {
  const action = useAction(() => discardLeftData(move), onClose);
  const foot = (
    <>
      <Button look="plain" onClick={onClose}>
        {left.keep}
      </Button>
      <Button look="risk" unavailable={action.unavailable} onClick={() => action.run()}>
        {left.confirm}
      </Button>
    </>
  );
  return (
    <Sheet isOpen {...{ onClose, foot }} title={left.title(name, move.spec.from)} subtitle={left.why}>
      <p>{left.rescue(move.spec.from)}</p>
      {move.status?.hostPaths?.map((path) => (
        <code key={path} className="left-path">
          {path}
        </code>
      ))}
      <p>{left.final}</p>
      {action.error && <Failure title={t.settings.notSaved} error={action.error} />}
    </Sheet>
  );
}
