import { use } from 'react';
import { MAIN, ShownMachine, useFurtherMachines } from '../../api/machines';
import { findDiskSafety, useSafety } from '../../api/safety';
import { useDisks, useDiskUses, useStorage } from '../../api/storage';
import { MachineTabs } from '../../components/machine-tabs';
import { SheetButton } from '../../components/sheet-button';
import { useTitle } from '../../components/use-title';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Mark } from '../../ui/mark';
import { Failure, Forbidden, Loading } from '../../ui/states';
import { CombineSheet, freeParts } from './combine-sheet';
import { DiskRow } from './disk-row';
import { listNames } from './drive-facts';
import { DriveRow } from './drive-row';
import { FolderSheet } from './folder-sheet';
import { NasSheet } from './nas-sheet';
import { Places } from './places';
import './disks.css';

const texts = t.storage;

export default function DisksPage() {
  return (
    <MachineTabs>
      <Disks />
    </MachineTabs>
  );
}

function Disks() {
  const machine = use(ShownMachine);
  const { items: disks, isComplete, denial } = useDisks(machine);
  const { data, error, refetch, isLoading } = useStorage(disks, machine);
  const removed = useDiskUses(machine).data?.filter(({ isRemoved }) => isRemoved) ?? [];
  const { safety } = useSafety();
  const isMain = machine === MAIN;
  const isOnly = useFurtherMachines().length === 0 && isMain;
  useTitle(texts.title);
  if (denial) return <Forbidden denial={denial} />;
  if (!isComplete) return <Loading lines={4} />;
  // A disk counts only once Hearth may use it and has found its file system.
  const count = disks.filter(
    ({ status }) => (status?.layout || status?.mountPoint) && status.reason !== 'ApprovalRequired',
  ).length;
  const sentence = count > 0 ? texts.some(count) : disks.length > 0 ? t.drives.notReady : texts.none;
  const drives = data?.drives ?? [];
  return (
    <div className="storage">
      <h1>{isOnly ? sentence : t.machines.storageOf(machine)}</h1>
      <p className="soft lead">{texts.lead}</p>
      {removed.map(({ disk, dependents }) => (
        <p key={disk}>
          <Mark name="need">{texts.removed(disk, listNames(dependents))}</Mark>
        </p>
      ))}
      <ul className="storage-list">
        {disks.map((disk) => (
          <DiskRow
            key={disk.metadata.uid}
            {...{ disk, disks, drives }}
            targets={findDiskSafety(safety, machine, disk.metadata.name)?.targets ?? []}
            mounted={data?.disks.find(({ name }) => name === disk.metadata.name)}
          />
        ))}
      </ul>
      <div className="acts">
        <SheetButton sheet={(onClose) => <NasSheet {...{ disks, onClose }} mountedDisks={data?.disks ?? []} />}>
          {t.nas.title}
        </SheetButton>
        {!isMain && (
          <SheetButton sheet={(onClose) => <FolderSheet onClose={onClose} />}>{t.machines.newFolder}</SheetButton>
        )}
        {freeParts(disks).length > 1 && (
          <SheetButton sheet={(onClose) => <CombineSheet {...{ disks, onClose }} />}>
            {texts.combine.button}
          </SheetButton>
        )}
        <a className="btn plain" href={paths.manual('storage/disks-and-raid')} target="_blank" rel="noreferrer">
          {texts.manual}
        </a>
      </div>
      <section>
        <h2>{texts.drives.title}</h2>
        {isLoading && <Loading />}
        {data && drives.length === 0 && <p className="soft">{texts.drives.none}</p>}
        {error && (
          <Failure title={t.shell.loadFailed(texts.drives.title)} error={error} onRetry={() => void refetch()} />
        )}
        <ul className="storage-list">
          {drives.map((drive) => (
            <DriveRow key={drive.fingerprint} {...{ drive, drives }} />
          ))}
        </ul>
      </section>
      {(disks.length + removed.length > 0 || !isMain) && <Places {...{ disks, safety }} />}
    </div>
  );
}
