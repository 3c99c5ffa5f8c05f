/** The button that carries out a fix, or leads to its page. If it needs a password, it asks for it first. */
import { useId, useState } from 'react';
import { isBackupKind } from '../api/backup-targets';
import { MAIN } from '../api/machines';
import { applyFix, type Fix, type FixRequest } from '../api/overview';
import { randomPassword } from '../lib/random-password';
import { paths } from '../paths';
import { t } from '../texts/texts';
import { Button } from '../ui/button';
import { Field } from '../ui/field';
import { Sheet } from '../ui/sheet';
import { Failure } from '../ui/states';
import { ApproveButton } from './approve-button';
import { fixWords } from './issue-words';
import { useAction } from './use-action';

interface FixButtonProps {
  fix: Fix;
  /** Of the issue. */
  title: string;
  look?: 'main' | 'plain';
}

export function FixButton(props: FixButtonProps) {
  const { request, open, granted } = props.fix;
  // The next fix in the same place must not inherit the typed password.
  const key = JSON.stringify(request);
  if (request && granted) return <ApproveButton key={key} {...props} request={request} grants={granted} />;
  if (request) return <RequestButton key={key} {...props} request={request} />;
  if (!open) return null;
  const { object, view, plural } = open;
  const general = object.kind in t.settings.subjects ? paths.settings : paths.object(plural, object);
  const page = isBackupKind(object) ? paths.backups : general;
  const href = object.kind === 'App' ? paths.app(object, view) : page;
  return (
    <a className={`btn ${props.look ?? ''}`} href={props.fix.id === 'MoveWindow' ? windowPath(object) : href}>
      {fixWords(props.fix).title}
    </a>
  );
}

/** The fields of an app's or a machine's update window. */
function windowPath(object: NonNullable<Fix['open']>['object']): string {
  if (object.kind === 'App') return paths.focused(paths.app(object, 'configuration'), 'window');
  return object.name === MAIN ? paths.focused(paths.updates, 'window') : paths.machines;
}

function RequestButton({ fix, title, look, request }: FixButtonProps & { request: FixRequest }) {
  const [isOpen, setOpen] = useState(false);
  const [secret, setSecret] = useState('');
  const form = useId();
  const close = () => setOpen(false);
  const action = useAction(() => applyFix(request, secret), close);
  const asksSecret = request.input?.type === 'Secret';
  const label = fixWords(fix).title;
  const start = () => {
    setOpen(true);
    if (!asksSecret) action.run();
  };
  const foot = (
    <>
      <span />
      <Button look="main" type="submit" form={form} unavailable={action.unavailable}>
        {t.shell.save}
      </Button>
    </>
  );
  return (
    <>
      <Button look={look} unavailable={action.unavailable} onClick={start}>
        {action.isAsked ? t.shell.asked(label) : label}
      </Button>
      <Sheet
        isOpen={isOpen && (asksSecret || action.error !== null)}
        onClose={close}
        title={title}
        foot={asksSecret && foot}
      >
        {action.error && <Failure title={label} error={action.error} onRetry={() => action.run()} />}
        {asksSecret && (
          <form
            id={form}
            onSubmit={(event) => {
              event.preventDefault();
              action.run();
            }}
          >
            <Field
              label={t.issues.secretLabel(fix.params.name ?? '')}
              type="password"
              autoComplete="new-password"
              required
              data-autofocus
              value={secret}
              onChange={(event) => setSecret(event.target.value)}
            />
            <Button look="link" onClick={() => setSecret(randomPassword())}>
              {t.issues.makeSecret}
            </Button>
          </form>
        )}
      </Sheet>
    </>
  );
}
