/** Accounts for private images. Each is a Secret, of which the form holds only the name. */
import type { App } from '../../../api/resources';
import { type Form, listAt } from '../../../components/form/form';
import { SheetButton } from '../../../components/sheet-button';
import { t } from '../../../texts/texts';
import { Button } from '../../../ui/button';
import { AccountSheet } from './account-sheet';

const texts = t.update.registry;
const SECRETS = ['spec', 'imagePullSecrets'];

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
