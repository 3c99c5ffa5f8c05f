/** The settings of WireGuard, for admins. */

import { useState } from 'react';
import { useDomain } from '../../api/domain';
import { changeRemoteAccess } from '../../api/remote';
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
  const { domain } = useDomain();
  // Duck DNS has one address for all names.
  const suggestion = domain && domain.spec.dns.provider !== 'duckdns' ? `hearth-remote.${domain.spec.name}` : '';
  return (
    <section className="remote-section" aria-label={texts.title}>
      <h2>{texts.title}</h2>
      <p className="soft">
        {endpoint ? texts.at(endpoint) : texts.lead} {isPortOpened && texts.opened}
      </p>
      {advice?.map((line) => (
        <p key={line}>{line}.</p>
      ))}
      <div className="acts">
        <SheetButton sheet={(onClose) => <SettingsSheet {...{ access, suggestion, onClose }} />}>
          {isOn ? texts.change : texts.on}
        </SheetButton>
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

interface SettingsSheetProps {
  access?: RemoteAccess;
  /** For the name on the internet. */
  suggestion: string;
  onClose: () => void;
}

function SettingsSheet({ access, suggestion, onClose }: SettingsSheetProps) {
  const stored = access?.spec.wireguard;
  const [openPort, setOpenPort] = useState(stored?.openPort ?? false);
  const approval = useApprovalStep(onClose);
  const send = async (value: (name: string) => string) => {
    const endpoint = value('endpoint').trim().replace(/\.$/, '').toLowerCase() || null;
    await changeRemoteAccess({ wireguard: { openPort, endpoint, port: Number(value('port')) } }, access);
    approval.begin({ kind: 'RemoteAccess', plural: 'remoteaccesses', name: access?.metadata.name ?? 'home' });
  };
  return (
    <Sheet isOpen onClose={onClose} title={texts.title} subtitle={stored ? texts.changeHint : undefined}>
      {approval.step ?? (
        <CredentialForm button={texts.save} send={send}>
          {(problem) => (
            <>
              <Tick label={texts.openPort} hint={texts.openPortHint} checked={openPort} onChange={setOpenPort} />
              <Field
                {...VERBATIM}
                required={false}
                name="endpoint"
                label={texts.endpoint}
                hint={texts.endpointHint}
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
      )}
    </Sheet>
  );
}
