/** One Disk: its state, its space, and what can be done with it. */
import { useTargets } from '../../api/backup-targets';
import { machineOf } from '../../api/machines';
import { addressOf, removeWithAccount } from '../../api/nas';
import type { Disk, Erasure } from '../../api/resources';
import {
  changeDisk,
  type Drive,
  type MountedDisk,
  unlockDisk,
  useDiskUses,
  usePendingErasure,
} from '../../api/storage';
import { list } from '../../components/issue-words';
import { SheetButton } from '../../components/sheet-button';
import { useAction } from '../../components/use-action';
import { capitalise } from '../../lib/field-name';
import { bytes } from '../../lib/format';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Mark, type MarkName } from '../../ui/mark';
import { PasswordField } from '../../ui/password-field';
import { ProgressBar } from '../../ui/progress';
import { Sentence } from '../../ui/sentence';
import { Sheet } from '../../ui/sheet';
import { Failure, Loading } from '../../ui/states';
import { Time } from '../../ui/time';
import { ApprovalButton } from '../backups/run-row';
import { nameOfTarget } from '../backups/status';
import { CredentialForm } from '../sign-in/credential-form';
import { CombineSheet, freeParts } from './combine-sheet';
import { listNames } from './drive-facts';
import { EraseSheet } from './erase-sheet';
import { FileSystemCheck } from './file-system-check';
import { FolderSheet } from './folder-sheet';
import { AccountButton } from './nas-account';
import { DiskSleep } from './sleep';

const texts = t.storage.disk;
const MARKS: Record<string, MarkName> = {
  Ready: 'ready',
  Waiting: 'wait',
  NeedsYou: 'need',
  Failed: 'flaw',
  Degraded: 'flaw',
};

interface DiskRowProps {
  disk: Disk;
  disks: Disk[];
  drives: Drive[];
  mounted?: MountedDisk;
}

/** `targets` are the names of those that share a drive with it. */
export function DiskRow({ targets, ...props }: DiskRowProps & { targets: string[] }) {
  const allTargets = useTargets().items;
  const { disk, mounted } = props;
  const { name } = disk.metadata;
  const erasure = usePendingErasure(disk.spec.uuid);
  const { summary, reason, message } = (erasure ?? disk).status ?? {};
  const { upkeep, scrubbedAt } = disk.status ?? {};
  const mark = reason === 'Ejected' ? 'stopped' : (MARKS[summary ?? ''] ?? 'busy');
  const ejected = addressOf(disk) ? t.nas.ejected : disk.spec.combine ? texts.ejectedCombined : texts.ejected;
  const state = reason === 'Ejected' ? ejected : reason === 'ApprovalRequired' ? t.drives.awaitsApproval : message;
  return (
    <li>
      <Mark name={mark} label={t.app.marks[mark]} />
      <div>
        <h2>{name}</h2>
        {targets.length > 0 && (
          <p>
            <b>{t.safety.disks.holds(list(targets.map((target) => nameOfTarget(target, allTargets))))}</b>
          </p>
        )}
        <p className="soft">{summarize(disk, mounted)}</p>
        <p role="status">{upkeep ? texts.upkeep[upkeep.task] : state && <Sentence>{capitalise(state)}</Sentence>}</p>
        {typeof upkeep?.percent === 'number' ? (
          <ProgressBar done={upkeep.percent / 100} label={texts.upkeep[upkeep.task]} />
        ) : (
          mounted && <ProgressBar done={1 - mounted.freeBytes / (mounted.totalBytes || 1)} label={texts.used(name)} />
        )}
        {scrubbedAt && (
          <p className="small soft">
            {texts.checked} <Time at={scrubbedAt} />
          </p>
        )}
        {mounted && <DiskSleep disk={disk} />}
        <Actions {...props} erasure={erasure} />
        <FileSystemCheck disk={disk} />
      </div>
    </li>
  );
}

function summarize(disk: Disk, mounted?: MountedDisk): string {
  const { spec, status } = disk;
  const address = addressOf(disk);
  const layout = spec.combine ? texts.parts(spec.combine.join(', ')) : status?.layout && texts.layouts[status.layout];
  return [
    address ? t.nas.on(address) : layout,
    status?.devices?.join(', '),
    status?.encrypted && (status.unlocksItself ? texts.unlocksItself : texts.encrypted),
    mounted && texts.free(bytes(mounted.freeBytes), bytes(mounted.totalBytes)),
  ]
    .filter(Boolean)
    .join(' · ');
}

function Actions({ disk, disks, drives, mounted, erasure }: DiskRowProps & { erasure?: Erasure }) {
  const { name } = disk.metadata;
  const reason = disk.status?.reason;
  const mount = useAction(() => changeDisk(disk, { ejected: false }));
  return (
    <>
      {mount.error && <Failure title={t.storage.failed} error={mount.error} />}
      <div className="acts">
        <ApprovalButton object={erasure ?? disk} />
        {reason === 'DiskKeyUnconfirmed' && (
          <a className="btn main" href={paths.diskKey(name)}>
            {texts.saveKey}
          </a>
        )}
        {reason === 'DiskLocked' && (
          <SheetButton look="main" sheet={(onClose) => <UnlockSheet {...{ name, onClose }} />}>
            {t.storage.key.unlock}
          </SheetButton>
        )}
        {reason === 'MirrorDegraded' && (
          <SheetButton sheet={(onClose) => <EraseSheet {...{ drives, onClose }} mirror={name} />}>
            {texts.replace}
          </SheetButton>
        )}
        {mounted && (
          <SheetButton sheet={(onClose) => <FolderSheet {...{ disk, mounted, onClose }} />}>
            {t.storage.folder.button}
          </SheetButton>
        )}
        <AccountButton disk={disk} />
        {disk.spec.combine && freeParts(disks).length > 0 && (
          <SheetButton look="plain" sheet={(onClose) => <CombineSheet {...{ disks, onClose }} whole={disk} />}>
            {t.storage.combine.add}
          </SheetButton>
        )}
        {disk.spec.ejected && (
          <Button unavailable={mount.unavailable} onClick={() => mount.run()}>
            {texts.mount}
          </Button>
        )}
        {!disk.spec.ejected && mounted && (
          <SheetButton look="plain" sheet={(onClose) => <ReleaseSheet {...{ disk, onClose }} isEject />}>
            {texts.eject}
          </SheetButton>
        )}
        <SheetButton look="plain" sheet={(onClose) => <ReleaseSheet {...{ disk, onClose }} />}>
          {texts.remove}
        </SheetButton>
      </div>
    </>
  );
}

function UnlockSheet({ name, onClose }: { name: string; onClose: () => void }) {
  const { unlock, unlockTitle, secret } = t.storage.key;
  return (
    <Sheet isOpen onClose={onClose} title={unlockTitle(name)}>
      <CredentialForm button={unlock} send={(value) => unlockDisk(name, value('key')).then(onClose)}>
        {(problem) => (
          <PasswordField data-autofocus name="key" autoComplete="off" label={secret} problem={problem('key')} />
        )}
      </CredentialForm>
    </Sheet>
  );
}

/** Confirms ejecting or removing a disk, once the server has said what depends on it. */
function ReleaseSheet({ disk, isEject, onClose }: { disk: Disk; isEject?: boolean; onClose: () => void }) {
  const { name } = disk.metadata;
  const { data, error, isFetchedAfterMount } = useDiskUses(machineOf(disk));
  const dependents = data?.find((use) => use.disk === name)?.dependents;
  const send = () => (isEject ? changeDisk(disk, { ejected: true }) : removeWithAccount(disk)).then(onClose);
  return (
    <Sheet isOpen onClose={onClose} title={(isEject ? texts.ejectTitle : texts.removeTitle)(name)}>
      {error ? (
        <Failure title={t.storage.failed} error={error} />
      ) : isFetchedAfterMount ? (
        <CredentialForm button={isEject ? texts.eject : texts.remove} send={send}>
          {() => (
            <>
              <p>
                <b>{dependents ? texts.stops(listNames(dependents)) : texts.unused}</b>
              </p>
              {!isEject && <p>{addressOf(disk) ? t.nas.removeLead : texts.removeLead}</p>}
            </>
          )}
        </CredentialForm>
      ) : (
        <Loading />
      )}
    </Sheet>
  );
}
