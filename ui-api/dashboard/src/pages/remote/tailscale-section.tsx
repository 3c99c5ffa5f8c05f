/** The sign-in to Tailscale or Headscale, for admins. */
import { httpPortSuffix } from '../../api/addresses';
import { changeRemoteAccess } from '../../api/remote';
import type { RemoteAccess } from '../../api/resources';
import { SheetButton } from '../../components/sheet-button';
import { t } from '../../texts/texts';
import { Field } from '../../ui/field';
import { Mark } from '../../ui/mark';
import { Sheet } from '../../ui/sheet';
import { CredentialForm, VERBATIM } from '../sign-in/credential-form';
import { RemoveButton } from './remove-button';

const texts = t.remote.tailscale;

export function TailscaleSection({ access }: { access?: RemoteAccess }) {
  const { state, signInUrl, name, keyExpiresAt, advice } = access?.status?.tailscale ?? {};
  const day = keyExpiresAt && new Date(keyExpiresAt).toLocaleDateString(t.language, { dateStyle: 'long' });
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
          <SheetButton sheet={(onClose) => <ServerSheet access={access} onClose={onClose} />}>{texts.on}</SheetButton>
        )}
      </div>
    </section>
  );
}

function ServerSheet({ access, onClose }: { access?: RemoteAccess; onClose: () => void }) {
  const send = async (value: (name: string) => string) => {
    await changeRemoteAccess({ tailscale: { loginServer: value('server').trim() || null } }, access);
    onClose();
  };
  return (
    <Sheet isOpen onClose={onClose} title={texts.on}>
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
    </Sheet>
  );
}
