/** The settings of WireGuard, for admins. */

import { useState } from 'react';
import { useDomain } from '../../api/domain';
import { changeRemoteAccess, REMOTE_ACCESS } from '../../api/remote';
import type { RemoteAccess } from '../../api/resources';
import { useApprovalStep } from '../../components/approval-step';
import { SheetButton } from '../../components/sheet-button';
import { t } from '../../texts/texts';
import { Field, Tick } from '../../ui/field';
import { Sheet } from '../../ui/sheet';
import { CredentialForm, VERBATIM } from '../sign-in/credential-form';
import { RemoveButton } from './remove-button';

const texts = t.remote.wireguard;

export function WireGuardSection({ access }: { access?: RemoteAccess }) {
  const isOn = Boolean(access?.spec.wireguard);
  const { endpoint, isPortOpened, advice } = access?.status ?? {};
  const sheet = (onClose: () => void) => (
    <Sheet isOpen onClose={onClose} title={texts.title} subtitle={isOn ? texts.changeHint : undefined}>
      <WireGuardSetup access={access} onDone={onClose} />
    </Sheet>
  );
  return (
    <section className="remote-section" aria-label={texts.title}>
      <h2>{texts.title}</h2>
      <p className="soft">
        {endpoint ? texts.at(endpoint) : texts.lead} {isPortOpened && texts.opened}
      </p>
      {isOn && advice?.map((line) => <p key={line}>{line}.</p>)}
      <div className="acts">
        <SheetButton sheet={sheet}>{isOn ? texts.change : texts.on}</SheetButton>
        {isOn && (
          <RemoveButton
            label={texts.off}
            title={texts.offTitle}
            effect={texts.offLead}
            remove={() => changeRemoteAccess({ wireguard: null }, access)}
          />
        )}
      </div>
    </section>
  );
}

/** The content of the sheet, for any page. `onDone` is called once the settings are stored and approved. */
export function WireGuardSetup({ access, onDone }: { access?: RemoteAccess; onDone: () => void }) {
  const stored = access?.spec.wireguard;
  const { domain } = useDomain();
  // Duck DNS has one address for all names.
  const suggestion = domain && domain.spec.dns.provider !== 'duckdns' ? `hearth-remote.${domain.spec.name}` : '';
  const [openPort, setOpenPort] = useState(stored?.openPort ?? false);
  const approval = useApprovalStep(onDone);
  const send = async (value: (name: string) => string) => {
    const endpoint = value('endpoint').trim().replace(/\.$/, '').toLowerCase() || null;
    await changeRemoteAccess({ wireguard: { openPort, endpoint, port: Number(value('port')) } }, access);
    approval.begin(REMOTE_ACCESS);
  };
  if (approval.step) return approval.step;
  const hints = access?.spec.relay ? texts.withRelay : texts;
  return (
    <CredentialForm button={texts.save} send={send}>
      {(problem) => (
        <>
          <Tick label={texts.openPort} hint={hints.openPortHint} checked={openPort} onChange={setOpenPort} />
          <Field
            {...VERBATIM}
            required={false}
            name="endpoint"
            label={texts.endpoint}
            hint={hints.endpointHint}
            defaultValue={stored?.endpoint ?? suggestion}
            problem={problem('spec.wireguard.endpoint')}
          />
          <Field
            {...{ required: true, type: 'number', min: 1, max: 65535 }}
            name="port"
            label={texts.port}
            defaultValue={stored?.port ?? 51820}
            problem={problem('spec.wireguard.port')}
          />
        </>
      )}
    </CredentialForm>
  );
}
