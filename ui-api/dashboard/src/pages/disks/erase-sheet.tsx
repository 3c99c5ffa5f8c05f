/** Shows the drives that will be erased, and asks for the end of each serial number. */
import { Fragment, use, useState } from 'react';
import { nodeField, ShownMachine } from '../../api/machines';
import { type Drive, erase } from '../../api/storage';
import { t } from '../../texts/texts';
import { Field, Select, Tick } from '../../ui/field';
import { Sheet } from '../../ui/sheet';
import { CredentialForm, VERBATIM } from '../sign-in/credential-form';
import { DriveFacts, driveName, NameField } from './drive-facts';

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
  const send = async (value: (name: string) => string) => {
    const confirmed = chosen.map(({ device, fingerprint }) => ({
      device,
      fingerprint,
      serialEnd: value(device).trim(),
    }));
    await erase({
      disk: mirror ?? value('name').trim(),
      drives: confirmed,
      encrypted,
      replacement: !!mirror,
      node: nodeField(machine),
    });
    onClose();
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
      <CredentialForm button={texts.button} send={send}>
        {(problem) => (
          <>
            {!mirror && <NameField problem={problem('metadata.name')} />}
            {(mirror || others.length > 0) && choice}
            {!mirror && (
              <Tick label={texts.encrypt} hint={texts.encryptHint} checked={encrypted} onChange={setEncrypted} />
            )}
            {chosen.map((drive, index) => (
              <Fragment key={drive.fingerprint}>
                <div className="shown-drive">
                  <DriveFacts drive={drive} />
                </div>
                <Field
                  {...VERBATIM}
                  name={drive.device}
                  autoComplete="off"
                  label={(drive.serial ? texts.serialEnd : texts.deviceName)(drive.device)}
                  problem={problem(`drives[${index}]`)}
                />
              </Fragment>
            ))}
          </>
        )}
      </CredentialForm>
    </Sheet>
  );
}
