/** Adds a device. Its private key exists only while this sheet is open. */
import { useState } from 'react';
import { type RemoteOffer, useRemoteOffer } from '../../api/phone';
import { addDevice, removeDevice, useDevices } from '../../api/remote';
import type { RemoteDevice } from '../../api/resources';
import { saveFile } from '../../lib/save-file';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Field, Tick } from '../../ui/field';
import { Mark } from '../../ui/mark';
import { QrCode } from '../../ui/qr-code';
import { Sheet } from '../../ui/sheet';
import { Failure, Loading } from '../../ui/states';
import { CurrentPassword } from '../account/current-password';
import { CredentialForm } from '../sign-in/credential-form';
import { makeKeys, settingsFile } from './wireguard-file';

const texts = t.remote.devices;
const { names } = t.phone;

export function DeviceSheet({ namespace, onClose }: { namespace: string; onClose: () => void }) {
  const [keys] = useState(makeKeys);
  const [isDownloaded, setDownloaded] = useState(false);
  const device = useDevices().items.find(({ spec }) => spec.publicKey === keys.publicKey);
  const { data: offer, isPending } = useRemoteOffer();
  const [choice, setChoice] = useState<boolean>();
  // Without an answer, all names at least work through the server.
  const need = offer ? offer.resolverNeed : 'NoDomain';
  const usesDns = choice ?? Boolean(need);
  const send = (value: (name: string) => string) => {
    setChoice(usesDns);
    return addDevice(namespace, value('name').trim(), keys.publicKey, value('currentPassword'));
  };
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
        <Pairing device={device} privateKey={keys.privateKey} usesDns={usesDns} onDownload={download} onDone={close} />
      ) : isPending ? (
        <Loading />
      ) : (
        <CredentialForm button={texts.next} send={send}>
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
              <NamesChoice need={need} usesDns={usesDns} onChange={setChoice} />
              <CurrentPassword problem={problem('currentPassword')} />
            </>
          )}
        </CredentialForm>
      )}
    </Sheet>
  );
}

interface NamesChoiceProps {
  need: RemoteOffer['resolverNeed'];
  usesDns: boolean;
  onChange: (usesDns: boolean) => void;
}

function NamesChoice({ need, usesDns, onChange }: NamesChoiceProps) {
  const otherwise = need ? names.byNumber : names.safe;
  return (
    <>
      <Tick
        label={names.label}
        hint={need ? names.needs[need] : names.optional}
        checked={usesDns}
        onChange={onChange}
      />
      <p aria-live="polite">{usesDns ? <b>{names.outage}</b> : otherwise}</p>
    </>
  );
}

interface PairingProps {
  device: RemoteDevice;
  privateKey: string;
  usesDns: boolean;
  onDownload: (file: string) => void;
  onDone: () => void;
}

function Pairing({ device: { spec, status }, privateKey, usesDns, onDownload, onDone }: PairingProps) {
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
  const file = settingsFile(status.connection, privateKey, usesDns);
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
      {usesDns && <p>{names.outage}</p>}
      <p className="small soft">{texts.downloadHint}</p>
      <Button onClick={() => onDownload(file)}>{texts.download}</Button>
    </div>
  );
}
