/** The sign-in to Tailscale or Headscale, for admins. */

import { useState } from 'react';
import { httpPortSuffix } from '../../api/addresses';
import { changeRemoteAccess, REMOTE_ACCESS } from '../../api/remote';
import type { RemoteAccess } from '../../api/resources';
import { useApprovalStep } from '../../components/approval-step';
import { useConnectionReason } from '../../components/use-action';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Field } from '../../ui/field';
import { Mark } from '../../ui/mark';
import { Sheet } from '../../ui/sheet';
import { CredentialForm, VERBATIM } from '../sign-in/credential-form';
import { RemoveButton } from './remove-button';

const texts = t.remote.tailscale;

export function TailscaleSection({ access }: { access?: RemoteAccess }) {
  const { state, signInUrl, name, keyExpiresAt, advice } = access?.status?.tailscale ?? {};
  const day = keyExpiresAt && new Date(keyExpiresAt).toLocaleDateString(t.language, { dateStyle: 'long' });
  // Its button disappears with the request, and the sheet goes on to the approval.
  const [isOpen, setOpen] = useState(false);
  const unavailable = useConnectionReason();
  return (
    <section className="remote-section" aria-label={texts.title}>
      <h2>{texts.title}</h2>
      {state ? (
        <p>
          <Mark name={state === 'Connected' ? 'ready' : 'wait'}>{texts.states[state]}</Mark>
        </p>
      ) : (
        <p className="soft">{texts.lead}</p>
      )}
      {name && (
        <p className="soft">
          {texts.at(name + httpPortSuffix())} {day && texts.expires(day)}
        </p>
      )}
      {advice?.map((line) => (
        <p key={line}>{line}.</p>
      ))}
      <div className="acts">
        {signInUrl?.startsWith('https://') && (
          <a className="btn main" href={signInUrl} target="_blank" rel="noreferrer">
            {texts.signIn}
          </a>
        )}
        {access?.spec.tailscale ? (
          <RemoveButton
            label={texts.off}
            title={texts.offTitle}
            effect={texts.offLead}
            remove={() => changeRemoteAccess({ tailscale: null }, access)}
          />
        ) : (
          <Button unavailable={unavailable} onClick={() => setOpen(true)}>
            {texts.on}
          </Button>
        )}
      </div>
      {isOpen && <ServerSheet access={access} onClose={() => setOpen(false)} />}
    </section>
  );
}

function ServerSheet({ access, onClose }: { access?: RemoteAccess; onClose: () => void }) {
  const approval = useApprovalStep(onClose);
  const send = async (value: (name: string) => string) => {
    await changeRemoteAccess({ tailscale: { loginServer: value('server').trim() || null } }, access);
    approval.begin(REMOTE_ACCESS);
  };
  return (
    <Sheet isOpen onClose={onClose} title={texts.on}>
      {approval.step ?? (
        <CredentialForm button={texts.save} send={send}>
          {(problem) => (
            <Field
              {...VERBATIM}
              required={false}
              name="server"
              label={texts.server}
              hint={texts.serverHint}
              problem={problem('spec.tailscale.loginServer')}
            />
          )}
        </CredentialForm>
      )}
    </Sheet>
  );
}
