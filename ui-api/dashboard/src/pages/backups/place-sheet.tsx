import type { BackupTarget } from '../../api/resources';
import { t } from '../../texts/texts';
import { Sheet } from '../../ui/sheet';
import { PlaceForm } from './place-form';

/** Changes the place of a target. The result of Hearth's test appears where it was opened. */
export function PlaceSheet({ target, onClose }: { target: BackupTarget; onClose: () => void }) {
  return (
    <Sheet isOpen onClose={onClose} title={t.backups.target.changePlace}>
      <PlaceForm target={target} onSaved={onClose} />
    </Sheet>
  );
}
