import { useState } from 'react';
import { type App, HOUSEHOLD } from '../../../api/resources';
import { saveSecret, secretOf } from '../../../api/secrets';
import { useAction } from '../../../components/use-action';
import { imagesOf, parseImage } from '../../../lib/images';
import { t } from '../../../texts/texts';
import { Button } from '../../../ui/button';
import { Field } from '../../../ui/field';
import { PasswordField } from '../../../ui/password-field';
import { Sheet } from '../../../ui/sheet';
import { Failure } from '../../../ui/states';

const texts = t.update.registry;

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

export function AccountSheet({
  app,
  onSaved,
  onClose,
}: {
  app: App;
  onSaved: (name: string) => void;
  onClose: () => void;
}) {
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
