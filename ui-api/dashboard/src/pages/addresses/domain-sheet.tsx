import { useState } from 'react';
import { PROVIDERS, type Provider, saveDomain } from '../../api/domain';
import type { Domain } from '../../api/resources';
import { t } from '../../texts/texts';
import { Field, Select } from '../../ui/field';
import { PasswordField } from '../../ui/password-field';
import { Sheet } from '../../ui/sheet';
import { CredentialForm, VERBATIM } from '../sign-in/credential-form';

const texts = t.domain;

/** Asks for a domain and the credentials of its DNS. */
export function DomainSheet({ stored, onClose }: { stored?: Domain; onClose: () => void }) {
  const [provider, setProvider] = useState<Provider>(stored?.spec.dns.provider ?? 'desec');
  const isOwnServer = provider === 'rfc2136';
  const send = async (value: (name: string) => string) => {
    const name = stored?.spec.name ?? value('name').trim().replace(/\.$/, '').toLowerCase();
    const credentials = { token: value('token'), ...(isOwnServer && { keyName: value('keyName') }) };
    await saveDomain({ name, provider, server: value('server').trim() || null, credentials }, stored);
    onClose();
  };
  return (
    <Sheet isOpen onClose={onClose} title={stored?.spec.name ?? texts.add} subtitle={stored ? undefined : texts.terms}>
      <CredentialForm button={texts.save} send={send}>
        {(problem) => (
          <>
            {!stored && (
              <Field
                {...VERBATIM}
                name="name"
                label={texts.name}
                hint={texts.nameHint}
                problem={problem('spec.name')}
              />
            )}
            <Select
              label={texts.provider}
              value={provider}
              onChange={({ target }) => setProvider(target.value as Provider)}
            >
              {PROVIDERS.map((name) => (
                <option key={name} value={name}>
                  {texts.providers[name]}
                </option>
              ))}
            </Select>
            {isOwnServer && (
              <>
                <Field
                  {...VERBATIM}
                  name="server"
                  label={texts.server}
                  defaultValue={stored?.spec.dns.server ?? ''}
                  problem={problem('spec.dns.server')}
                />
                <Field {...VERBATIM} name="keyName" label={texts.keyName} />
              </>
            )}
            <PasswordField name="token" autoComplete="off" label={texts.token} hint={texts.tokenHints[provider]} />
          </>
        )}
      </CredentialForm>
    </Sheet>
  );
}
