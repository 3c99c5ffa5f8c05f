import { installRelease, isUnderWay, type MachineUpdates } from '../../../api/machine-updates';
import { bytes } from '../../../lib/format';
import { t } from '../../../texts/texts';
import { Mark } from '../../../ui/mark';
import { Obstacle } from './obstacle';
import { RequestButton } from './request-button';

const texts = t.machineUpdates;

const isWaiting = ({ attempt }: MachineUpdates) => ['Downloaded', 'RestartPending'].includes(attempt?.phase ?? '');

/** The notes are Markdown from elsewhere. They stay text, without its marks and its line breaks inside a sentence. */
const plainNotes = (notes: string) =>
  notes
    .replace(/\n +(?=[^\s-])/g, ' ')
    .replace(/^#+ |`|\*\*/gm, '')
    .replace(/\[([^[\]]+)\]\([^()]+\)/g, '$1')
    .replace(/^- /gm, '• ');

export function NewVersion({ updates }: { updates: MachineUpdates }) {
  const { available, attempt, held, installation } = updates;
  const canAsk = !isUnderWay(attempt) || (attempt?.isAutomatic && isWaiting(updates));
  const isHeld = held?.version === available?.version;
  return (
    <>
      <div role="status">
        <State updates={updates} />
      </div>
      {available && canAsk && (
        <>
          {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard has to scroll it */}
          <section className="version-notes" aria-label={texts.notes} tabIndex={0}>
            {plainNotes(available.notes)}
          </section>
          <p className="soft">
            {texts.size(bytes(available.bytes))} {installation === 'Appliance' ? texts.restarts : texts.interrupts}{' '}
            {texts.returns}
          </p>
          <RequestButton
            look={isHeld ? undefined : 'main'}
            send={(machine) => installRelease(machine, available.version)}
          >
            {(isHeld ? texts.retry : texts.install)(available.version)}
          </RequestButton>
        </>
      )}
    </>
  );
}

function State({ updates }: { updates: MachineUpdates }) {
  const { available, attempt, held, waitsFor, checkedAt, checkFailure, source } = updates;
  if (isWaiting(updates) && attempt?.isAutomatic) return <Mark name="wait">{texts.waitsForNight}</Mark>;
  if (isWaiting(updates) && waitsFor) return <Mark name="wait">{texts.waitsForWork}</Mark>;
  if (attempt && isUnderWay(attempt))
    return <Mark name="busy">{texts.phases[attempt.phase === 'Downloaded' ? 'Installing' : attempt.phase]}</Mark>;
  if (held && (!available || available.version === held.version))
    return <Obstacle title={texts.held(held.version)} message={attempt?.message ?? held.reason} />;
  if (attempt?.message) return <Obstacle title={texts.failed} message={attempt.message} />;
  if (available) return <b>{texts.available(available.version)}</b>;
  return source && checkedAt && !checkFailure && <Mark name="ready">{texts.newest}</Mark>;
}
