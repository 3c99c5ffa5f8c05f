import type { ReactNode } from 'react';
import type { BackupTarget, Erasure } from '../../api/resources';
import { Row } from '../../kinds/app/updates/rows';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Mark } from '../../ui/mark';
import { Sentence } from '../../ui/sentence';

const texts = t.drives;

/** How far the drive of a new target is. */
export function ErasureRow({ erasure: { status }, actions }: { erasure: Erasure; actions?: ReactNode }) {
  if (status?.reason === 'ApprovalRequired')
    return (
      <Row icon={<Mark name="need" />} title={texts.approveErasure} actions={actions}>
        <p>{texts.notErased}</p>
      </Row>
    );
  if (status?.reason !== 'EraseFailed')
    return <Row icon={<Mark name="busy" />} title={texts.erasing} actions={actions} />;
  return (
    <Row icon={<Mark name="fault" />} title={texts.eraseFailed} actions={actions}>
      <p>
        <Sentence>{status.message}</Sentence>
      </p>
    </Row>
  );
}

export function ContinueLink({ target }: { target: BackupTarget }) {
  return (
    <a className="btn main" href={paths.addedBackupTarget(target.metadata.name)}>
      {texts.setUp.resume}
    </a>
  );
}
