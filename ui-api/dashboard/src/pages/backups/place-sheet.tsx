import type { BackupTarget } from '../../api/resources';
import { useApprovalStep } from '../../components/approval-step';
import { t } from '../../texts/texts';
import { Sheet } from '../../ui/sheet';
import { PlaceForm } from './place-form';

/** Changes the place of a target. The result of Hearth's test appears where it was opened. */
export function PlaceSheet({ target, onClose }: { target: BackupTarget; onClose: () => void }) {
  const approval = useApprovalStep(onClose);
  const onSaved = (name: string) => approval.begin({ kind: 'BackupTarget', plural: 'backuptargets', name });
  return (
    <Sheet isOpen onClose={onClose} title={t.backups.target.changePlace}>
      {approval.step ?? <PlaceForm {...{ target, onSaved }} />}
    </Sheet>
  );
}
