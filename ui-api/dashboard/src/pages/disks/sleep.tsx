/** Whether a disk or a drive for backups sleeps, who keeps it awake, and the time after which it spins down. */
import { use } from 'react';
import { patchTarget, useTargets } from '../../api/backup-targets';
import { MAIN, ShownMachine } from '../../api/machines';
import type { BackupTarget, Disk } from '../../api/resources';
import { type DiskUser, type SleepReport, useSleep } from '../../api/sleep';
import { changeDisk, type Drive } from '../../api/storage';
import { list } from '../../components/issue-words';
import { SheetButton } from '../../components/sheet-button';
import { duration } from '../../lib/format';
import { t } from '../../texts/texts';
import { Select } from '../../ui/field';
import { Sheet } from '../../ui/sheet';
import { CredentialForm } from '../sign-in/credential-form';

const texts = t.sleep;
const CHOICES = [10, 20, 30, 60, 120, 240];
const CHANGEABLE: SleepReport['state'][] = ['Asleep', 'Awake', 'Never', 'Pending'];

export function DiskSleep({ disk }: { disk: Disk }) {
  const { report, refetch } = useSleep(use(ShownMachine), 'Disk', disk);
  const save = (sleepAfterMinutes: number) => changeDisk(disk, { sleepAfterMinutes }).then(() => refetch());
  return report && <Sleep {...{ report, save }} own={disk.spec.sleepAfterMinutes} />;
}

/** A drive that is also a Disk shows its sleep there. */
export function BackupDriveSleep({ drive: { partitions } }: { drive: Drive }) {
  const machine = use(ShownMachine);
  const target = useTargets().items.find(({ spec }) => partitions.some(({ uuid }) => uuid && uuid === spec.disk?.uuid));
  return machine === MAIN && target && !partitions.some(({ disk }) => disk) && <TargetSleep target={target} />;
}

function TargetSleep({ target }: { target: BackupTarget }) {
  const { report, refetch } = useSleep(MAIN, 'BackupTarget', target);
  const save = (sleepAfterMinutes: number) =>
    patchTarget(target, { spec: { sleepAfterMinutes } }).then(() => refetch());
  return report && <Sleep {...{ report, save }} own={target.spec.sleepAfterMinutes} />;
}

interface SleepProps {
  report: SleepReport;
  /** The time that was set for this object. */
  own?: number | null;
  save: (minutes: number) => Promise<unknown>;
}

function Sleep(props: SleepProps) {
  const { report } = props;
  // Nobody expects a drive without a motor to sleep.
  if (report.state === 'SolidState') return null;
  return (
    <div className="small soft">
      {describeState(report)}{' '}
      {CHANGEABLE.includes(report.state) && (
        <SheetButton look="plain" sheet={(onClose) => <SleepSheet {...props} onClose={onClose} />}>
          {texts.change}
        </SheetButton>
      )}
    </div>
  );
}

function describeState({ state, afterMinutes, idleSeconds, users }: SleepReport): string {
  const time = describeTime(afterMinutes);
  if (state === 'Asleep') return texts.asleep(duration(idleSeconds * 1000));
  if (state === 'Pending') return texts.pending(time);
  if (state === 'Awake') return users.length > 0 ? texts.keptAwake(list(users.map(nameOf)), time) : texts.awake(time);
  return state === 'SolidState' ? '' : texts.states[state];
}

/** `duration` would round 90 minutes to two hours. */
const describeTime = (minutes: number) =>
  minutes > 60 && minutes % 60 !== 0 ? texts.minutes(minutes) : duration(minutes * 60_000);

function nameOf({ kind, name }: DiskUser): string {
  if (kind === 'Hearth') return texts.hearth;
  if (kind === 'Share') return name ? texts.share(name) : texts.someShare;
  return kind === 'App' ? texts.app(name ?? '') : (name ?? '');
}

function SleepSheet({ report, own, save, onClose }: SleepProps & { onClose: () => void }) {
  const current = own ?? report.afterMinutes;
  const choices = [...new Set([...CHOICES, current])].filter(Boolean).sort((a, b) => a - b);
  return (
    <Sheet isOpen onClose={onClose} title={texts.title} subtitle={texts.lead}>
      <CredentialForm button={texts.save} send={(value) => save(Number(value('minutes'))).then(onClose)}>
        {(problem) => (
          <Select name="minutes" label={texts.after} defaultValue={current} problem={problem('spec.sleepAfterMinutes')}>
            {choices.map((minutes) => (
              <option key={minutes} value={minutes}>
                {describeTime(minutes)}
              </option>
            ))}
            <option value={0}>{texts.never}</option>
          </Select>
        )}
      </CredentialForm>
    </Sheet>
  );
}
