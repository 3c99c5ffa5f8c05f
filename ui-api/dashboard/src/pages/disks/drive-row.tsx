import { HardDrive } from 'lucide-react';
import { use, useState } from 'react';
import { ShownMachine } from '../../api/machines';
import { createDisk, type Drive, type Partition } from '../../api/storage';
import { SheetButton } from '../../components/sheet-button';
import { useConnectionReason } from '../../components/use-action';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Sheet } from '../../ui/sheet';
import { CredentialForm } from '../sign-in/credential-form';
import { ApprovalWait } from './approval-wait';
import { DriveFacts, describePartition, diskNameOf, NameField, useIsBackupTarget } from './drive-facts';
import { EraseSheet } from './erase-sheet';
import { BackupDriveSleep } from './sleep';

const texts = t.storage.drives;

export function DriveRow({ drive, drives }: { drive: Drive; drives: Drive[] }) {
  const usable = drive.partitions.filter(({ canBeAdded }) => canBeAdded);
  const look = useIsBackupTarget(drive) ? 'plain' : undefined;
  // Its button disappears with the request, and the sheet goes on to the approval.
  const [added, setAdded] = useState<Partition>();
  const unavailable = useConnectionReason();
  return (
    <li>
      <HardDrive className="i" aria-hidden="true" />
      <div>
        <DriveFacts drive={drive} />
        {drive.holds?.length && !drive.isSystem ? <p className="soft">{texts.holdsHint}</p> : null}
        <BackupDriveSleep drive={drive} />
        <div className="acts">
          {usable.map((partition) => (
            <Button key={partition.device} {...{ look, unavailable }} onClick={() => setAdded(partition)}>
              {usable.length > 1 ? `${texts.add}: ${partition.label ?? partition.device}` : texts.add}
            </Button>
          ))}
          {!drive.obstacle && (
            <SheetButton look="plain" sheet={(onClose) => <EraseSheet {...{ drives, onClose }} first={drive} />}>
              {texts.erase}
            </SheetButton>
          )}
        </div>
        {added && <AddSheet partition={added} onClose={() => setAdded(undefined)} />}
      </div>
    </li>
  );
}

function AddSheet({ partition, onClose }: { partition: Partition; onClose: () => void }) {
  const machine = use(ShownMachine);
  const [name, setName] = useState<string>();
  const send = async (value: (name: string) => string) => {
    const disk = await createDisk(machine, diskNameOf(value('name')), { uuid: partition.uuid });
    setName(disk.metadata.name);
  };
  return (
    <Sheet isOpen onClose={onClose} title={texts.addTitle} subtitle={texts.addLead}>
      {name ? (
        <ApprovalWait plural="disks" name={name} onEnd={onClose} />
      ) : (
        <CredentialForm button={texts.addButton} send={send}>
          {(problem) => (
            <>
              <p className="shown-drive">{describePartition(partition)}</p>
              <NameField problem={problem('metadata.name')} initial={partition.formerDisk} />
            </>
          )}
        </CredentialForm>
      )}
    </Sheet>
  );
}
