import { use, useState } from 'react';
import { ShownMachine } from '../../api/machines';
import type { Disk } from '../../api/resources';
import { findDiskSafety, useSafety } from '../../api/safety';
import { changeDisk, createDisk } from '../../api/storage';
import { t } from '../../texts/texts';
import { Tick } from '../../ui/field';
import { Sheet } from '../../ui/sheet';
import { CredentialForm } from '../sign-in/credential-form';
import { diskNameOf, NameField } from './drive-facts';

const texts = t.storage.combine;

/** The names of the mounted Disks that can become a part of another. */
export function freeParts(disks: Disk[]): string[] {
  const taken = disks.flatMap(({ spec }) => spec.combine ?? []);
  const mounted = disks.filter(({ spec, status }) => spec.uuid && status?.mountPoint);
  return mounted.map(({ metadata }) => metadata.name).filter((name) => !taken.includes(name));
}

/** Creates a combined Disk, or adds parts to `whole`. */
export function CombineSheet({ disks, whole, onClose }: { disks: Disk[]; whole?: Disk; onClose: () => void }) {
  const [chosen, setChosen] = useState<string[]>([]);
  const combine = [...(whole?.spec.combine ?? []), ...chosen];
  const machine = use(ShownMachine);
  const { safety } = useSafety();
  const send = async (value: (name: string) => string) => {
    if (combine.length < 2) throw new Error(texts.choose);
    await (whole ? changeDisk(whole, { combine }) : createDisk(machine, diskNameOf(value('name')), { combine }));
    onClose();
  };
  const title = whole ? texts.add : texts.button;
  return (
    <Sheet isOpen onClose={onClose} title={title} subtitle={whole ? texts.addLead : texts.lead}>
      <CredentialForm button={title} send={send}>
        {(problem) => (
          <>
            {!whole && <NameField problem={problem('metadata.name')} />}
            {freeParts(disks).map((name) => (
              <Tick
                key={name}
                label={name}
                hint={!!findDiskSafety(safety, machine, name)?.targets.length && t.safety.disks.partHint}
                checked={chosen.includes(name)}
                onChange={(isOn) => setChosen(isOn ? [...chosen, name] : chosen.filter((other) => other !== name))}
              />
            ))}
          </>
        )}
      </CredentialForm>
    </Sheet>
  );
}
