/** Accounts for private images. Each is a Secret, of which the form holds only the name. */
import { useState } from 'react';
import { type App, HOUSEHOLD } from '../../../api/resources';
import { saveSecret, secretOf } from '../../../api/secrets';
import { type Form, listAt } from '../../../components/form/form';
import { SheetButton } from '../../../components/sheet-button';
import { useAction } from '../../../components/use-action';
import { imagesOf, parseImage } from '../../../lib/images';
import { t } from '../../../texts/texts';
import { Button } from '../../../ui/button';
import { Field } from '../../../ui/field';
import { PasswordField } from '../../../ui/password-field';
import { Sheet } from '../../../ui/sheet';
import { Failure } from '../../../ui/states';

const texts = t.update.registry;
const SECRETS = ['spec', 'imagePullSecrets'];

interface Account {
  host: string;
  username: string;
  password: string;
}

/** Returns the name of the Secret. Signing in to the same registry again replaces the account. */
async function saveAccount({ metadata }: App, { host, ...credentials }: Account): Promise<string> {
  const name = `${metadata.name}-registry-${host.toLowerCase().replace(/[^a-z0-9]+/g, '-')}`;
  const data = { '.dockerconfigjson': JSON.stringify({ auths: { [host]: credentials } }) };
  await saveSecret({
    ...secretOf(name, metadata.namespace ?? HOUSEHOLD, data),
    type: 'kubernetes.io/dockerconfigjson',
  });
  return name;
}

export function RegistryAccounts({ app, form }: { app: App; form: Form }) {
  const names = listAt<{ name?: unknown } | null>(form, SECRETS).map((secret) => String(secret?.name));
  const add = (name: string) => names.includes(name) || form.set([...SECRETS, names.length], { name });
  return (
    <fieldset className="field group">
      <legend>{texts.title}</legend>
      <p className="hint">{texts.hint}</p>
      <div className="items">
        {names.map((name, index) => (
          <div key={name} className="acts">
            {name}
            <Button look="link" onClick={() => form.set([...SECRETS, index], undefined)}>
              {t.form.remove}
              <span className="sr"> {name}</span>
            </Button>
          </div>
        ))}
        <SheetButton look="link" sheet={(onClose) => <AccountSheet app={app} onSaved={add} onClose={onClose} />}>
          {texts.add}
        </SheetButton>
      </div>
    </fieldset>
  );
}

function AccountSheet({ app, onSaved, onClose }: { app: App; onSaved: (name: string) => void; onClose: () => void }) {
  const host = parseImage(imagesOf(app.spec.compose)[0] ?? '').registry;
  const [account, setAccount] = useState<Account>({ host, username: '', password: '' });
  const save = useAction(() => saveAccount(app, account).then(onSaved), onClose);
  const bind = (field: keyof Account) => ({
    required: true,
    autoCapitalize: 'none',
    value: account[field],
    onChange: ({ target }: { target: { value: string } }) => setAccount({ ...account, [field]: target.value }),
  });
  return (
    <Sheet isOpen onClose={onClose} title={texts.add}>
      <form
        className="settings"
        onSubmit={(event) => {
          event.preventDefault();
          save.run();
        }}
      >
        <Field label={texts.host} hint={texts.hostHint} pattern="[^\/ ]+" {...bind('host')} />
        <Field label={texts.user} autoComplete="off" data-autofocus {...bind('username')} />
        <PasswordField
          label={texts.password}
          hint={texts.passwordHint}
          autoComplete="new-password"
          {...bind('password')}
        />
        {save.error && <Failure title={texts.failed} error={save.error} />}
        <div className="acts">
          <Button look="main" type="submit" unavailable={save.unavailable}>
            {texts.save}
          </Button>
        </div>
      </form>
    </Sheet>
  );
}
