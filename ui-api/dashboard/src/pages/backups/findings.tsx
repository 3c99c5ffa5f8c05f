/** What Hearth has found in the backups of a target. Each finding stays until it is repaired or an admin answers. */

import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { acceptFindings, loadSavedBackups, startBackup, useTargets } from '../../api/backup-targets';
import type { BackupTarget } from '../../api/resources';
import { list } from '../../components/issue-words';
import { SheetButton } from '../../components/sheet-button';
import { useAction } from '../../components/use-action';
import { Row } from '../../kinds/app/updates/rows';
import { capitalise } from '../../lib/field-name';
import { fullDate } from '../../lib/format';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Mark } from '../../ui/mark';
import { Sentence } from '../../ui/sentence';
import { Sheet } from '../../ui/sheet';
import { Empty, Failure, Loading } from '../../ui/states';
import { FilesSheet } from './files-sheet';
import { RestoreSheet } from './restore-sheet';
import { targetName } from './status';
import { useItems } from './use-items';

const texts = t.safety.findings;

type Status = NonNullable<BackupTarget['status']>;
type Finding<K extends keyof Status> = { target: BackupTarget } & { [P in K]-?: NonNullable<Status[P]> };
type MassChange = NonNullable<Status['massChanges']>[number];

export function Findings({ target, isBusy }: { target: BackupTarget; isBusy: boolean }) {
  const { unusable, message, damage, vanished, futureDated, massChanges = [] } = target.status ?? {};
  const firstOfEach = massChanges.filter((change) => massChanges.find(({ item }) => item === change.item) === change);
  return (
    <>
      {unusable && (
        <Row icon={<Mark name="fault" />} title={texts.unusable(targetName(target))}>
          {!message?.toLowerCase().includes(unusable.toLowerCase()) && (
            <p>
              <Sentence>{capitalise(unusable)}</Sentence>
            </p>
          )}
          <p>{texts.unusableHint}</p>
        </Row>
      )}
      {damage && <DamageRow {...{ target, damage, isBusy }} />}
      {vanished && <VanishedRow key={vanished.id} {...{ target, vanished }} />}
      {futureDated && <FutureDatedRow key={futureDated.id} {...{ target, futureDated }} />}
      {firstOfEach.map((first) => (
        <ChangeRow key={first.id} {...{ target, first }} />
      ))}
    </>
  );
}

function DamageRow({ target, damage, isBusy }: Finding<'damage'> & { isBusy: boolean }) {
  const { since, cause, files = [], fileCount = 0 } = damage;
  const repair = useAction(() => startBackup(target, { repair: true }));
  const { appendOnly } = target.spec;
  const action = appendOnly ? (
    <a className="btn" href={paths.newBackupTarget}>
      {t.backups.addPlace}
    </a>
  ) : (
    <Button unavailable={repair.unavailable || (isBusy && t.backups.target.busy)} onClick={() => repair.run()}>
      {texts.repair}
    </Button>
  );
  const title = t.reasons.BackupDamaged?.title?.(targetName(target));
  return (
    <Row icon={<Mark name="fault" />} title={title} at={since} actions={action}>
      <p>{appendOnly ? texts.cannotRepair : texts.repairHint}</p>
      <p>{files.length > 0 ? texts.damagedFiles : `${texts.allDamaged} ${capitalise(cause)}`}</p>
      {files.length > 0 && (
        <ul className="damaged-files small">
          {files.map((file) => (
            <li key={file}>{file}</li>
          ))}
          {fileCount > files.length && <li>{t.issues.others(fileCount - files.length)}</li>}
        </ul>
      )}
      {repair.error && <Failure title={t.backups.failed} error={repair.error} />}
    </Row>
  );
}

function VanishedRow({ target, vanished: { id, since, items } }: Finding<'vanished'>) {
  const { nameOf } = useItems();
  return (
    <AcceptableRow {...{ target, id }} title={t.reasons.BackupsVanished?.title?.(targetName(target))} at={since}>
      {items.length > 0 && t.issues.affects(list(items.map(nameOf)))} {texts.vanishedHint}
    </AcceptableRow>
  );
}

function FutureDatedRow({ target, futureDated: { id, time } }: Finding<'futureDated'>) {
  return (
    <AcceptableRow {...{ target, id }} title={t.reasons.BackupDatedInFuture?.title?.(targetName(target))}>
      {texts.futureDated(fullDate(new Date(time)))}
    </AcceptableRow>
  );
}

interface AcceptableProps {
  target: BackupTarget;
  id: string;
  title: string | undefined;
  at?: string;
  children: ReactNode;
}

function AcceptableRow({ target, id, title, at, children }: AcceptableProps) {
  const accept = useAction(() => acceptFindings(target, [id]));
  const action = (
    <Button unavailable={accept.unavailable} onClick={() => accept.run()}>
      {accept.isAsked ? t.shell.asked(texts.accept) : texts.accept}
    </Button>
  );
  return (
    <Row icon={<Mark name="need" />} title={title} at={at} actions={action}>
      <p>{children}</p>
      {accept.error && <Failure title={t.backups.failed} error={accept.error} />}
    </Row>
  );
}

const changesOf = ({ status }: BackupTarget, item: string) =>
  (status?.massChanges ?? []).filter((change) => change.item === item);

/** One row for all changes of an item. The backup before the first one has the files as they were. */
function ChangeRow({ target, first }: { target: BackupTarget; first: MassChange }) {
  const { item, since } = first;
  const name = useItems().nameOf(item);
  const reporting = useTargets().items.filter((other) => changesOf(other, item).length > 0);
  const accept = useAction(async (isExpected: boolean) => {
    for (const other of reporting) {
      const ids = changesOf(other, item).map(({ id }) => id);
      await acceptFindings(other, ids, isExpected ? item : undefined);
    }
  });
  const keptButton = (view: KeptProps['view']) => (
    <SheetButton sheet={(onClose) => <KeptBackupSheet {...{ target, view, onClose }} change={first} />}>
      {texts[view]}
    </SheetButton>
  );
  return (
    <Row icon={<Mark name="need" />} title={t.reasons.FilesChanged?.title?.(name)} at={since}>
      {changesOf(target, item).map(({ id, directory, files, filesBefore }) => (
        <p key={id}>
          {directory ? t.safety.pair(directory, texts.changed(files, filesBefore)) : texts.changed(files, filesBefore)}
        </p>
      ))}
      <p>{texts.keptHint}</p>
      <div className="acts answers">
        {keptButton('look')}
        {keptButton('restore')}
        <Button look="plain" unavailable={accept.unavailable} onClick={() => accept.run(false)}>
          {texts.intended}
        </Button>
        <Button look="plain" unavailable={accept.unavailable} onClick={() => accept.run(true)}>
          {texts.expected}
        </Button>
      </div>
      {accept.error && <Failure title={t.backups.failed} error={accept.error} />}
    </Row>
  );
}

interface KeptProps {
  target: BackupTarget;
  change: MassChange;
  view: 'look' | 'restore';
  onClose: () => void;
}

function KeptBackupSheet({ target, change: { item, keptBackup }, view, onClose }: KeptProps) {
  const { data, error, refetch } = useQuery({
    queryKey: ['saved-backups', target.metadata.uid],
    queryFn: () => loadSavedBackups(target),
    retry: false,
    refetchOnWindowFocus: false,
    gcTime: 0,
  });
  const backup = data?.find(({ name, isOwn }) => isOwn && name === keptBackup);
  const saved = backup?.items.find((saved) => saved.item === item);
  if (backup && saved && view === 'look') return <FilesSheet {...{ target, backup, saved, onClose }} />;
  if (backup && saved) return <RestoreSheet {...{ target, backup, item, onClose }} />;
  const { what, empty } = t.backups.timeline;
  return (
    <Sheet isOpen onClose={onClose} title={texts[view]}>
      {error && <Failure title={t.shell.loadFailed(what)} error={error} onRetry={() => void refetch()} />}
      {!error && (data ? <Empty title={empty} /> : <Loading />)}
    </Sheet>
  );
}
