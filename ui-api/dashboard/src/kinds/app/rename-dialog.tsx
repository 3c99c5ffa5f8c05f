import { useNavigate } from '@tanstack/react-router';
import { type FormEvent, useState } from 'react';
import type { App } from '../../api/resources';
import { useAction } from '../../components/use-action';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Field } from '../../ui/field';
import { Sheet } from '../../ui/sheet';
import { Failure } from '../../ui/states';
import { renameApp } from './actions';
import { appName } from './status';

export function RenameDialog({ app, onClose }: { app: App; onClose: () => void }) {
  const texts = t.app.rename;
  const navigate = useNavigate();
  const [typed, setTyped] = useState(app.metadata.name);
  const name = typed.trim().toLowerCase();
  // The dialog disappears with the old name, so the action itself opens the new page.
  const rename = useAction(async () => {
    await renameApp(app, name);
    await navigate({ to: paths.app({ ...app.metadata, name }), replace: true });
  }, onClose);
  const unavailable =
    rename.unavailable || (rename.isAsked && t.configuration.wait) || (name === app.metadata.name && texts.unchanged);
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (!unavailable) rename.run();
  };
  return (
    <Sheet isOpen onClose={onClose} title={texts.title(appName(app))} subtitle={texts.text}>
      <form onSubmit={submit}>
        <Field
          required
          autoCapitalize="none"
          spellCheck={false}
          label={texts.name}
          hint={texts.hint}
          value={typed}
          onChange={(event) => setTyped(event.currentTarget.value)}
        />
        {rename.error && <Failure title={t.app.menu.failed} error={rename.error} />}
        <div className="acts">
          <Button type="submit" look="main" unavailable={unavailable}>
            {t.app.menu.rename}
          </Button>
        </div>
      </form>
    </Sheet>
  );
}
