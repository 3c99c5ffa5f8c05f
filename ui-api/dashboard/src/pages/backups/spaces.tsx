/** The room that this home offers for the backups of others. */

import { useId } from 'react';
import { spaceName, useSpaces } from '../../api/backup-spaces';
import type { BackupSpace } from '../../api/resources';
import { SheetButton } from '../../components/sheet-button';
import { capitalise } from '../../lib/field-name';
import { bytes, dayAndTime, fullDate, parseBytes } from '../../lib/format';
import { t } from '../../texts/texts';
import { Fact, Facts } from '../../ui/facts';
import { Mark } from '../../ui/mark';
import { Sentence } from '../../ui/sentence';
import { ApprovalButton } from './run-row';
import { CodeSheet, RemoveSheet, SpaceSheet, UndoSheet } from './space-sheets';

const texts = t.friends;

export function Spaces() {
  const spaces = useSpaces().items;
  return (
    <>
      <section>
        <h2>{texts.title}</h2>
        <p className="soft lead">{texts.lead}</p>
        <SheetButton look="plain" sheet={(onClose) => <SpaceSheet onClose={onClose} />}>
          {texts.offer}
        </SheetButton>
      </section>
      {spaces.map((space) => (
        <SpaceCard key={space.metadata.uid} space={space} />
      ))}
    </>
  );
}

function SpaceCard({ space }: { space: BackupSpace }) {
  const heading = useId();
  const { address, port, quota, passwordSha256 } = space.spec;
  const { certificate, usedBytes, deletedBytes, lastBackupAt, returnedTo, advice } = space.status ?? {};
  // A new space may have the files of an earlier one with its name.
  const isCounted = typeof usedBytes === 'number';
  const change = (
    <SheetButton look="link" sheet={(onClose) => <SpaceSheet {...{ space, onClose }} />}>
      {t.shell.change}
    </SheetButton>
  );
  const undo = certificate && (
    <SheetButton look="link" sheet={(onClose) => <UndoSheet {...{ space, onClose }} />}>
      {texts.undo.open}
    </SheetButton>
  );
  return (
    <section aria-labelledby={heading}>
      <header>
        <div>
          <h3 id={heading}>{spaceName(space)}</h3>
          <State space={space} />
        </div>
        <div className="acts">
          <ApprovalButton object={space} />
          {/* The sheet stays open while the receiver restarts for the new code. */}
          {(certificate || passwordSha256) && (
            <SheetButton sheet={(onClose) => <CodeSheet {...{ space, onClose }} />}>
              {passwordSha256 ? texts.code.again : texts.code.first}
            </SheetButton>
          )}
          <SheetButton look="plain" sheet={(onClose) => <RemoveSheet {...{ space, onClose }} />}>
            {texts.remove.open}
          </SheetButton>
        </div>
      </header>
      <Facts>
        <Fact label={texts.space} note={deletedBytes ? texts.deleted(bytes(deletedBytes)) : undefined} action={change}>
          {texts.used(isCounted ? bytes(usedBytes) : texts.unknownSize, bytes(parseBytes(quota)))}
        </Fact>
        <Fact
          label={texts.lastBackup}
          note={returnedTo && texts.undo.done(fullDate(new Date(returnedTo)))}
          action={undo}
        >
          {lastBackupAt ? dayAndTime(new Date(lastBackupAt)) : isCounted ? texts.noBackup : texts.unknown}
        </Fact>
        <Fact label={texts.reachedAt} note={advice?.map((line) => `${line.replaceAll('`', '"')}.`).join(' ')}>
          {address}:{port}
        </Fact>
      </Facts>
    </section>
  );
}

function State({ space: { status } }: { space: BackupSpace }) {
  if (status?.summary === 'Ready') return null;
  const isBusy = !status?.summary || ['Progressing', 'Removing'].includes(status.summary);
  const message = status?.reason === 'ApprovalRequired' ? texts.needsApproval : capitalise(status?.message ?? '');
  return (
    <p>
      <Mark name={isBusy ? 'busy' : 'need'}>
        <Sentence>{message || texts.starting}</Sentence>
      </Mark>
    </p>
  );
}
