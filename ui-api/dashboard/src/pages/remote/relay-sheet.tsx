/** Sets up a relay: its address, the approval, and the code. The relay's private key exists only while this is shown. */
import { useState } from 'react';
import { changeRemoteAccess, REMOTE_ACCESS, useRemoteAccess } from '../../api/remote';
import type { RemoteAccess } from '../../api/resources';
import { useApprovalStep } from '../../components/approval-step';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Command } from '../../ui/command';
import { Field } from '../../ui/field';
import { Mark } from '../../ui/mark';
import { Sentence } from '../../ui/sentence';
import { Sheet } from '../../ui/sheet';
import { Failure, Loading } from '../../ui/states';
import { CredentialForm, VERBATIM } from '../sign-in/credential-form';
import { relayCode } from './relay-code';
import './remote.css';
import { makeKeys } from './wireguard-file';

const texts = t.remote.relay;
const INSTALL = 'sudo apt install --no-install-recommends ./hearth_*.deb ./hearth-relay.deb';

export function RelaySheet({ onClose }: { onClose: () => void }) {
  return (
    <Sheet isOpen onClose={onClose} title={texts.title}>
      <RelaySetup onDone={onClose} />
    </Sheet>
  );
}

/** The content of the sheet, for any page. `onDone` is called by the button that appears once the relay has connected. */
export function RelaySetup({ onDone }: { onDone: () => void }) {
  const { access, isComplete } = useRemoteAccess();
  const [keys] = useState(makeKeys);
  const [isApproved, setApproved] = useState(false);
  const approval = useApprovalStep(() => setApproved(true));
  const stored = access?.spec.relay;
  const send = async (value: (name: string) => string) => {
    const [address, ipv6Address] = [value('address').trim(), value('ipv6Address').trim() || null];
    await changeRemoteAccess({ relay: { address, ipv6Address, publicKey: keys.publicKey } }, access);
    // A new code ends the link, which may be this browser's way home. So it is shown without another answer.
    const isSame = address === access?.status?.relay?.address && ipv6Address === (stored?.ipv6Address ?? null);
    if (isSame) approval.end();
    else approval.begin(REMOTE_ACCESS);
  };
  if (isApproved) return <Joining {...{ access, keys, onDone }} />;
  if (approval.step) return approval.step;
  if (!isComplete) return <Loading />;
  return (
    <CredentialForm button={texts.next} send={send}>
      {(problem) => (
        <>
          <p>{stored?.publicKey ? texts.replaces : texts.before}</p>
          <Field
            {...VERBATIM}
            data-autofocus
            name="address"
            autoComplete="off"
            label={texts.address}
            hint={texts.addressHint}
            defaultValue={stored?.address}
            problem={problem('spec.relay.address')}
          />
          <Field
            {...VERBATIM}
            required={false}
            name="ipv6Address"
            autoComplete="off"
            label={texts.ipv6Address}
            hint={texts.ipv6AddressHint}
            defaultValue={stored?.ipv6Address ?? ''}
            problem={problem('spec.relay.ipv6Address')}
          />
        </>
      )}
    </CredentialForm>
  );
}

interface JoiningProps {
  access?: RemoteAccess;
  keys: ReturnType<typeof makeKeys>;
  onDone: () => void;
}

function Joining({ access, keys, onDone }: JoiningProps) {
  const { publicKey: homeKey, joinedKey, isConnected } = access?.status?.relay ?? {};
  if (isConnected && joinedKey === keys.publicKey) {
    return (
      <div className="pairing">
        <p role="status">
          <Mark name="ready">{texts.joined}</Mark>
        </p>
        <p className="soft">{texts.afterwards}</p>
        <Button look="main" onClick={onDone}>
          {texts.done}
        </Button>
      </div>
    );
  }
  if (!homeKey) {
    return (
      <p role="status">
        <Sentence>{access?.status?.message || texts.preparing}</Sentence>
      </p>
    );
  }
  const code = relayCode(keys.privateKey, homeKey);
  if (!code) return <Failure title={texts.unsafe} />;
  return (
    <>
      <ol className="relay-steps">
        <li>
          <b>{texts.install}</b>
          <p className="soft">
            {texts.installHint}{' '}
            <a href={paths.manual('network/relay')} target="_blank" rel="noreferrer">
              {texts.installLink}
            </a>
          </p>
          <Command>{INSTALL}</Command>
        </li>
        <li>
          <b>{texts.firewall}</b>
          <p className="soft">{texts.ports}</p>
        </li>
        <li>
          <b>{texts.run}</b>
          <Command>{`sudo hearth agent join ${code}`}</Command>
          <p className="small soft">{texts.secret}</p>
        </li>
      </ol>
      <p role="status">
        <Mark name="wait">{texts.waiting}</Mark>
      </p>
    </>
  );
}
