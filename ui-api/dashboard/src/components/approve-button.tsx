/** Shows what an app or a folder asks for, and approves it with an admin's password. */
import { useDisclosure } from '@mantine/hooks';
import { useId } from 'react';
import { RequestError } from '../api/errors';
import { applyFix, type FixRequest } from '../api/overview';
import { t } from '../texts/texts';
import { Button } from '../ui/button';
import { PasswordField } from '../ui/password-field';
import { Sheet } from '../ui/sheet';
import { Failure } from '../ui/states';
import { GrantList } from './grant-list';
import { useAction } from './use-action';
import './approve-button.css';

interface ApproveButtonProps {
  request: FixRequest;
  /** One sentence for each grant. */
  grants: string[];
  title: string;
  look?: 'main' | 'plain';
}

export function ApproveButton({ request, grants, title, look }: ApproveButtonProps) {
  const texts = t.issues.approval;
  const [isOpen, sheet] = useDisclosure();
  const form = useId();
  const { run, error, unavailable, isAsked } = useAction(
    (data: FormData) => applyFix(request, String(data.get('password'))),
    sheet.close,
  );
  const problem = error instanceof RequestError ? error.causes[0]?.message.replaceAll('`', '"') : undefined;
  const label = isAsked ? t.shell.asked(texts.button) : texts.button;
  const foot = (
    <>
      <span />
      <Button {...{ form, unavailable }} look="main" type="submit">
        {label}
      </Button>
    </>
  );
  return (
    <>
      <Button {...{ look, unavailable }} onClick={sheet.open}>
        {label}
      </Button>
      <Sheet {...{ isOpen, title, foot }} onClose={sheet.close}>
        <form
          id={form}
          className="approval"
          onSubmit={(event) => {
            event.preventDefault();
            run(new FormData(event.currentTarget));
          }}
        >
          <p>{texts.why}</p>
          <GrantList request={request} sentences={grants} />
          <PasswordField
            data-autofocus
            name="password"
            autoComplete="current-password"
            label={texts.password}
            hint={texts.hint}
            problem={problem}
          />
          {error && !problem && <Failure title={texts.failed} error={error} />}
        </form>
      </Sheet>
    </>
  );
}
