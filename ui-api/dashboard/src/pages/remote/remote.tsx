import { useOwnerName } from '../../api/people';
import { removeDevice, useDevices, useRemoteAccess } from '../../api/remote';
import { HOUSEHOLD, type RemoteAccess, type RemoteDevice } from '../../api/resources';
import { isMember } from '../../api/role';
import { usePerson } from '../../api/session';
import { SheetButton } from '../../components/sheet-button';
import { useTitle } from '../../components/use-title';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Mark } from '../../ui/mark';
import { Sentence } from '../../ui/sentence';
import { Forbidden, Loading } from '../../ui/states';
import { Time } from '../../ui/time';
import { ApprovalButton } from '../backups/run-row';
import { DeviceSheet } from './device-sheet';
import './remote.css';
import { RemoveButton } from './remove-button';
import { TailscaleSection } from './tailscale-section';
import { WireGuardSection } from './wireguard-section';

const texts = t.remote;
const MARKS = { Pairing: 'busy', Active: 'ready', Suspended: 'stopped', Invalid: 'need' } as const;

/** Members cannot read the settings, so the server tells them when they add a device while it is off. */
export default function RemotePage() {
  useTitle(texts.title);
  return isMember() ? <Devices isOn /> : <AdminView />;
}

function AdminView() {
  const { access, isComplete } = useRemoteAccess();
  if (!isComplete) return <Loading lines={4} />;
  return (
    <>
      <Devices isOn={Boolean(access?.status?.publicKey)} />
      {access && <Problem access={access} />}
      <WireGuardSection access={access} />
      <TailscaleSection access={access} />
    </>
  );
}

function Problem({ access }: { access: RemoteAccess }) {
  const { summary, reason, message } = access.status ?? {};
  if (summary === 'Ready' || !message) return null;
  return (
    <div className="remote-section">
      <p role="status">
        <Mark name={summary === 'Progressing' ? 'busy' : 'need'}>
          <Sentence>{reason === 'ApprovalRequired' ? t.issues.approval.why : message}</Sentence>
        </Mark>
      </p>
      {reason === 'ApprovalRequired' && <ApprovalButton object={access} />}
    </div>
  );
}

function Devices({ isOn }: { isOn: boolean }) {
  const person = usePerson();
  const { items, isComplete, denial } = useDevices();
  if (denial) return <Forbidden denial={denial} />;
  if (!isComplete) return <Loading lines={4} />;
  const namespace = person.hasAccount ? person.name : HOUSEHOLD;
  return (
    <>
      <h1>{texts.heading(items.filter(({ status }) => status?.state === 'Active').length)}</h1>
      <p className="soft lead">{texts.lead}</p>
      <ul className="remote-devices">
        {items.map((device) => (
          <DeviceRow key={device.metadata.uid} device={device} namespace={namespace} />
        ))}
      </ul>
      <div className="acts remote-acts">
        {isOn ? (
          <SheetButton look="main" sheet={(onClose) => <DeviceSheet namespace={namespace} onClose={onClose} />}>
            {texts.devices.add}
          </SheetButton>
        ) : (
          <Button unavailable={texts.devices.off}>{texts.devices.add}</Button>
        )}
        <a className="btn plain" href={paths.manual('remote-access')} target="_blank" rel="noreferrer">
          {texts.manual}
        </a>
      </div>
    </>
  );
}

function DeviceRow({ device, namespace }: { device: RemoteDevice; namespace: string }) {
  const { metadata, spec, status } = device;
  const ownerName = useOwnerName();
  const [name, owner] = [spec.displayName || metadata.name, metadata.namespace ?? ''];
  const mark = MARKS[status?.state ?? 'Pairing'];
  return (
    <li>
      <Mark name={mark} label={t.app.marks[mark]} />
      <div>
        <h2>{owner === namespace ? name : texts.devices.of(name, ownerName(owner))}</h2>
        <p className="soft">
          {status?.state !== 'Active' && status?.message && `${status.message}. `}
          {status?.lastSeenAt && texts.devices.lastSeen} {status?.lastSeenAt && <Time at={status.lastSeenAt} />}
        </p>
      </div>
      <RemoveButton
        label={texts.devices.remove}
        title={texts.devices.removeTitle(name)}
        effect={texts.devices.removeLead}
        remove={() => removeDevice(device)}
      />
    </li>
  );
}
