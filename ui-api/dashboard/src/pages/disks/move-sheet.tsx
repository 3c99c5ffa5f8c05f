/** Asks for the disk to which a folder or an app's data moves. */
import { use, useState } from 'react';
import { ShownMachine } from '../../api/machines';
import { endangers, findDiskSafety, useSafety } from '../../api/safety';
import { DiskSelect } from '../../components/disk-select';
import { t } from '../../texts/texts';
import { Sheet } from '../../ui/sheet';
import { CredentialForm } from '../sign-in/credential-form';

const texts = t.storage.places;

export interface MovableData {
  title: string;
  lead: string;
  /** Its name in backups, such as `folder/photos`. */
  item: string;
  /** The names of the disks that it can move to. The empty name means the disk of Hearth's own data. */
  choices: string[];
  move: (disk: string) => Promise<unknown>;
}

export function MoveSheet({ title, lead, item, choices, move, onClose }: MovableData & { onClose: () => void }) {
  const machine = use(ShownMachine);
  const answer = useSafety();
  const { safety } = answer;
  const [chosen, choose] = useState<string>();
  // Only a disk that is known to hold no backups is proposed.
  const disk = chosen ?? (safety && choices.find((name) => !findDiskSafety(safety, machine, name)?.targets.length));
  const isRisky = disk !== undefined && endangers(safety, machine, disk, item);
  const send = async () => {
    if (disk === undefined) throw new Error(t.safety.disks.choose);
    await move(disk);
    onClose();
  };
  return (
    <Sheet isOpen onClose={onClose} title={texts.moveTitle(title)} subtitle={lead}>
      <CredentialForm button={isRisky ? t.safety.disks.moveAnyway : texts.move} send={send}>
        {() => <DiskSelect {...{ answer, machine, item, choices, disk }} label={texts.to} onChange={choose} />}
      </CredentialForm>
    </Sheet>
  );
}
