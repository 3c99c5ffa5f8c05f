/** Approves a request that no open sheet has made, such as one from a manifest, a command or a tab that was closed. */
import { useDisclosure } from '@mantine/hooks';
import type { FixRequest } from '../api/overview';
import { t } from '../texts/texts';
import { Button } from '../ui/button';
import { Sheet } from '../ui/sheet';
import { ApprovalForm } from './approval-form';
import { useConnectionReason } from './use-action';

interface ApproveButtonProps {
  request: FixRequest;
  /** One sentence for each grant. */
  grants: string[];
  title: string;
  look?: 'main' | 'plain';
}

export function ApproveButton({ request, grants, title, look }: ApproveButtonProps) {
  const [isOpen, sheet] = useDisclosure();
  const unavailable = useConnectionReason();
  return (
    <>
      <Button {...{ look, unavailable }} onClick={sheet.open}>
        {t.issues.approval.button}
      </Button>
      <Sheet {...{ isOpen, title }} onClose={sheet.close}>
        <ApprovalForm {...{ request, grants }} onApproved={sheet.close} />
      </Sheet>
    </>
  );
}
