/** Shows what an app or a folder asks for, and approves it with an admin's password. */
import { useDisclosure } from '@mantine/hooks';
import { useQuery } from '@tanstack/react-query';
import { useId } from 'react';
import { type BackupDisk, loadDisks } from '../api/backup-targets';
import { RequestError } from '../api/errors';
import { applyFix, type FixRequest } from '../api/overview';
import { translate } from '../texts/server';
import { t } from '../texts/texts';
import { Button } from '../ui/button';
import { PasswordField } from '../ui/password-field';
import { Sheet } from '../ui/sheet';
import { Failure } from '../ui/states';
import { useAction } from './use-action';
import './approve-button.css';

interface ApproveButtonProps {
  request: FixRequest;
  /** One sentence on each line. */
  grants: string;
  title: string;
  look?: 'main' | 'plain';
  /** Opens the sheet without a click, where approving is the next step of a task. */
  asksAtOnce?: boolean;
}

const UUID = /\b[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}\b/;

/** The start of its ID stays, because two disks can have one name. */
const withDiskNames = (sentence: string, disks: BackupDisk[] = []) =>
  sentence.replace(UUID, (uuid) => {
    const disk = disks.find((each) => each.uuid === uuid);
    return disk?.label || disk?.model
      ? `${t.files.quoted(disk.label || disk.model || '')} (${uuid.slice(0, 4)}…)`
      : uuid;
  });

export function ApproveButton({ request, grants, title, look, asksAtOnce }: ApproveButtonProps) {
  const texts = t.issues.approval;
  const [isOpen, sheet] = useDisclosure(asksAtOnce);
  const form = useId();
  const disks = useQuery({ queryKey: ['approval disks'], queryFn: loadDisks, enabled: isOpen && UUID.test(grants) });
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
          <ul>
            {[...new Set(grants.split('\n'))].map((sentence) => (
              <li key={sentence}>{withDiskNames(translate(sentence), disks.data)}</li>
            ))}
          </ul>
          <PasswordField
            data-autofocus
            name="password"
            autoComplete="current-password"
            label={texts.password}
            hint={texts.hint}
            problem={problem}
          />
          <p className="sr" role="alert">
            {problem}
          </p>
          {error && !problem && <Failure title={texts.failed} error={error} />}
        </form>
      </Sheet>
    </>
  );
}
