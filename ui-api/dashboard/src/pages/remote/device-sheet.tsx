/** Adds a device. Its private key exists only while this sheet is open. */
import { useState } from 'react';
import { addDevice, removeDevice, useDevices } from '../../api/remote';
import type { RemoteDevice } from '../../api/resources';
import { saveFile } from '../../lib/save-file';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Field } from '../../ui/field';
import { Mark } from '../../ui/mark';
import { QrCode } from '../../ui/qr-code';
import { Sheet } from '../../ui/sheet';
import { Failure } from '../../ui/states';
import { CurrentPassword } from '../account/current-password';
import { CredentialForm } from '../sign-in/credential-form';
import { makeKeys, settingsFile } from './wireguard-file';

const texts = t.remote.devices;

export function DeviceSheet({ namespace, onClose }: { namespace: string; onClose: () => void }) {
  const [keys] = useState(makeKeys);
  const [isDownloaded, setDownloaded] = useState(false);
  const device = useDevices().items.find(({ spec }) => spec.publicKey === keys.publicKey);
  const close = () => {
    const { state, lastSeenAt } = device?.status ?? {};
    // A file may still be imported. If the request fails, the code still ends after its five minutes.
    if (device && !lastSeenAt && (!isDownloaded || state === 'Invalid')) removeDevice(device).catch(() => {});
    onClose();
  };
  const download = (file: string) => {
    // Phones add ".txt" to the name of a text.
    saveFile(new Blob([file], { type: 'application/octet-stream' }), 'home.conf');
    setDownloaded(true);
  };
  return (
    <Sheet isOpen onClose={close} title={texts.add}>
      {device ? (
        <Pairing device={device} privateKey={keys.privateKey} onDownload={download} onDone={close} />
      ) : (
        <CredentialForm
          button={texts.next}
          send={(value) => addDevice(namespace, value('name').trim(), keys.publicKey, value('currentPassword'))}
        >
          {(problem) => (
            <>
              <p>{texts.before}</p>
              <Field
                required
                name="name"
                maxLength={64}
                label={texts.name}
                defaultValue={texts.nameDefault}
                problem={problem('spec.displayName')}
              />
              <CurrentPassword problem={problem('currentPassword')} />
            </>
          )}
        </CredentialForm>
      )}
    </Sheet>
  );
}

interface PairingProps {
  device: RemoteDevice;
  privateKey: string;
  onDownload: (file: string) => void;
  onDone: () => void;
}

function Pairing({ device: { spec, status }, privateKey, onDownload, onDone }: PairingProps) {
  if (status?.lastSeenAt) {
    return (
      <div className="pairing">
        <p role="status">
          <Mark name="ready">{texts.connected(spec.displayName ?? '')}</Mark>
        </p>
        <Button look="main" onClick={onDone}>
          {texts.done}
        </Button>
      </div>
    );
  }
  if (status?.state === 'Invalid') return <Failure title={texts.expired} error={new Error(texts.expiredHint)} />;
  if (!status?.connection) return <p role="status">{status?.message || texts.preparing}</p>;
  const file = settingsFile(status.connection, privateKey);
  if (!file) return <Failure title={texts.unsafe} />;
  return (
    <div className="pairing">
      <QrCode text={file} label={texts.code} />
      <ol>
        {texts.steps.map((step) => (
          <li key={step}>{step}</li>
        ))}
      </ol>
      <p>
        <b>{texts.secret}</b>
      </p>
      <p className="small soft">{texts.downloadHint}</p>
      <Button onClick={() => onDownload(file)}>{texts.download}</Button>
    </div>
  );
}
