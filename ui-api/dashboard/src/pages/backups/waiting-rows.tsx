/** A restore that waits for a disk or a folder, and the apps and folders that wait for their files. */
import { type ReactNode, useState } from 'react';
import { itemOf } from '../../api/backup-targets';
import { MAIN } from '../../api/machines';
import type { Disk, Metadata, Restore } from '../../api/resources';
import { declareLost, giveUpFiles } from '../../api/restores';
import { listMounted, useDisks } from '../../api/storage';
import { list } from '../../components/issue-words';
import { SheetButton } from '../../components/sheet-button';
import { useAction } from '../../components/use-action';
import { Row } from '../../kinds/app/updates/rows';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Select } from '../../ui/field';
import { Mark } from '../../ui/mark';
import { Sheet } from '../../ui/sheet';
import { Failure } from '../../ui/states';
import { ApprovalButton, RemoveRunButton } from './run-row';
import { useItems } from './use-items';

const texts = t.restores;

export function WaitingRow({ restore, title, children }: { restore: Restore; title: string; children: ReactNode }) {
  const { nameOf } = useItems();
  const disks = useDisks(MAIN).items;
  const waiting = (restore.status?.items ?? []).filter(({ waitingFor }) => waitingFor);
  const itemsOn = ({ metadata }: Disk) =>
    waiting.filter(({ waitingFor }) => waitingFor?.kind === 'Disk' && waitingFor.name === metadata.name);
  const others = waiting.filter(({ waitingFor }) => waitingFor?.kind !== 'Disk').map(({ item }) => nameOf(item));
  const stop = <RemoveRunButton run={restore} label={t.backups.run.stop} about={title} />;
  return (
    <Row icon={<Mark name="need" />} title={title} actions={stop}>
      {children}
      {disks.map((disk) => {
        const names = itemsOn(disk).map(({ item }) => nameOf(item));
        return names.length > 0 && <DiskQuestion key={disk.metadata.uid} {...{ restore, disk }} items={list(names)} />;
      })}
      {others.length > 0 && (
        <p>
          {texts.waitsForFolder(list(others))} <a href={paths.home}>{texts.seeHome}</a>
        </p>
      )}
    </Row>
  );
}

interface DiskProps {
  restore: Restore;
  disk: Disk;
  items: string;
}

function DiskQuestion(props: DiskProps) {
  const { disk, items } = props;
  const { name } = disk.metadata;
  const isAbsent = Boolean(disk.spec.uuid) && !disk.status?.devices?.length;
  const needsApproval = !isAbsent && disk.status?.reason === 'ApprovalRequired';
  const sentence = isAbsent ? texts.diskAbsent : needsApproval ? texts.diskUnapproved : texts.diskNotReady;
  return (
    <>
      <p>{sentence(name, items)}</p>
      <div className="acts">
        {needsApproval && <ApprovalButton object={disk} />}
        {!isAbsent && !needsApproval && (
          <a className="btn" href={paths.disks}>
            {texts.seeDisks}
          </a>
        )}
        <SheetButton
          look={isAbsent ? 'main' : 'plain'}
          sheet={(onClose) => <LostDiskSheet {...props} {...{ onClose }} />}
        >
          {texts.lost.open}
          <span className="sr">: {name}</span>
        </SheetButton>
      </div>
    </>
  );
}

function LostDiskSheet({ restore, disk, items, onClose }: DiskProps & { onClose: () => void }) {
  const { name } = disk.metadata;
  const disks = useDisks(MAIN).items;
  const isPart = disks.some(({ spec }) => spec.combine?.includes(name) && spec.combine.length > 1);
  const [to, setTo] = useState('');
  const { run, error, unavailable } = useAction(() => declareLost(restore, name, to || undefined), onClose);
  const foot = (
    <Button look="main" unavailable={unavailable} onClick={() => run()}>
      {texts.lost.confirm}
    </Button>
  );
  return (
    <Sheet isOpen {...{ onClose, foot }} title={texts.lost.title(name)} subtitle={texts.lost.effect(items)}>
      <Select label={texts.lost.place} hint={texts.lost.hint} value={to} onChange={({ target }) => setTo(target.value)}>
        <option value="">{isPart ? texts.lost.otherParts : t.storage.ownDisk}</option>
        {listMounted(disks, 'folders').map((other) => (
          <option key={other}>{other}</option>
        ))}
      </Select>
      {error && <Failure title={t.backups.failed} error={error} />}
    </Sheet>
  );
}

export interface Awaiting {
  kind: 'app' | 'folder';
  metadata: Metadata;
}

export function AwaitingRow({ kind, metadata, target }: Awaiting & { target?: string }) {
  const item = itemOf(kind, metadata);
  const name = useItems().nameOf(item);
  const { run, error, unavailable } = useAction(() => giveUpFiles(kind, metadata));
  const confirm = (
    <Button look="risk" unavailable={unavailable} onClick={() => run()}>
      {texts.awaiting.giveUp}
    </Button>
  );
  const sheet = (onClose: () => void) => (
    <Sheet isOpen onClose={onClose} foot={confirm} title={texts.awaiting.question(name)}>
      <p>{texts.awaiting.effect}</p>
      {error && <Failure title={t.backups.failed} error={error} />}
    </Sheet>
  );
  const actions = (
    <>
      {target && (
        <a className="btn" href={paths.restore(target, item)}>
          {texts.awaiting.restore}
        </a>
      )}
      <SheetButton look="plain" sheet={sheet}>
        {texts.awaiting.giveUp}
        <span className="sr">: {name}</span>
      </SheetButton>
    </>
  );
  return (
    <Row icon={<Mark name="need" />} title={texts.awaiting.title(name)} actions={actions}>
      <p>{texts.awaiting.text}</p>
    </Row>
  );
}
