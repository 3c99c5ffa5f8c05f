/** Shows the drives that will be erased, and takes the confirmation and the approval in one step. */
import { use, useState } from 'react';
import { nodeField, ShownMachine } from '../../api/machines';
import { type Drive, driveName, erase, useStorage } from '../../api/storage';
import { ApprovalPassword } from '../../components/approval-form';
import { t } from '../../texts/texts';
import { Select, Tick } from '../../ui/field';
import { Sheet } from '../../ui/sheet';
import { CredentialForm } from '../sign-in/credential-form';
import { ApprovalWait } from './approval-wait';
import { diskNameOf, NameField } from './drive-facts';
import { EraseProof, readProof } from './erase-proof';

const texts = t.storage.erase;

interface EraseSheetProps {
  drives: Drive[];
  /** The drive of a new disk. */
  first?: Drive;
  /** Instead, the name of a mirror that lacks a drive. */
  mirror?: string;
  onClose: () => void;
}

export function EraseSheet({ drives, first, mirror, onClose }: EraseSheetProps) {
  // By its fingerprint, so that another drive never takes the place of the one that was chosen.
  const [fingerprint, setFingerprint] = useState('');
  const [encrypted, setEncrypted] = useState(false);
  const others = drives.filter(
    (drive) => drive.device !== first?.device && (!drive.obstacle || drive.formerMirror === mirror),
  );
  const chosen = [first ?? [], others.filter((drive) => drive.fingerprint === fingerprint)].flat();
  const machine = use(ShownMachine);
  const takesPassword = useStorage([], machine).data?.takesPassword;
  const [sent, setSent] = useState<{ name: string; refusal?: string }>();
  const send = async (value: (name: string) => string) => {
    const name = mirror ?? diskNameOf(value('name'));
    const refusal = await erase({
      disk: name,
      drives: chosen.map((drive, index) => readProof(drive, index, value)),
      encrypted,
      replacement: !!mirror,
      node: nodeField(machine),
      password: value('approval') || undefined,
    });
    if (value('approval') && !refusal) onClose();
    else setSent({ name, refusal });
  };
  const choice = (
    <Select
      label={mirror ? texts.drive : texts.mirror}
      hint={mirror ? texts.noDrive : texts.mirrorHint}
      required={!!mirror}
      value={fingerprint}
      onChange={({ target }) => setFingerprint(target.value)}
    >
      <option value="">{mirror ? '' : texts.noMirror}</option>
      {others.map((drive) => (
        <option key={drive.fingerprint} value={drive.fingerprint}>
          {driveName(drive)}
        </option>
      ))}
    </Select>
  );
  return (
    <Sheet isOpen onClose={onClose} title={mirror ? t.storage.disk.replace : texts.title} subtitle={texts.lead}>
      {sent ? (
        <ApprovalWait {...sent} plural="erasures" onEnd={onClose} />
      ) : (
        <CredentialForm isRisky button={texts.button} send={send}>
          {(problem) => (
            <>
              {!mirror && <NameField problem={problem('metadata.name')} />}
              {(mirror || others.length > 0) && choice}
              {!mirror && (
                <Tick label={texts.encrypt} hint={texts.encryptHint} checked={encrypted} onChange={setEncrypted} />
              )}
              {chosen.map((drive, index) => (
                <EraseProof key={drive.fingerprint} drive={drive} problem={problem(`drives[${index}]`)} />
              ))}
              {takesPassword && <ApprovalPassword isErasure />}
            </>
          )}
        </CredentialForm>
      )}
    </Sheet>
  );
}
