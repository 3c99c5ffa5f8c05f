/** Adds a share of another NAS as a disk: its server, the share, the approval, and then folders from it. */
import { useState } from 'react';
import { removeWithAccount } from '../../api/nas';
import type { Disk } from '../../api/resources';
import type { MountedDisk } from '../../api/storage';
import { PendingApproval } from '../../components/approval-step';
import { useAction } from '../../components/use-action';
import { capitalise } from '../../lib/field-name';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Mark } from '../../ui/mark';
import { Sentence } from '../../ui/sentence';
import { Sheet } from '../../ui/sheet';
import { Failure } from '../../ui/states';
import { FolderForm } from './folder-sheet';
import { AccountForm, needsAccount } from './nas-account';
import { type ChosenServer, ServerForm, ShareForm } from './nas-forms';

const texts = t.nas;

interface NasSheetProps {
  disks: Disk[];
  mountedDisks: MountedDisk[];
  onClose: () => void;
}

export function NasSheet({ disks, mountedDisks, onClose }: NasSheetProps) {
  const [chosen, setChosen] = useState<ChosenServer>();
  const [earlier, setEarlier] = useState('');
  const [name, setName] = useState<string>();
  const startAgain = () => {
    setEarlier(chosen?.server ?? '');
    setChosen(undefined);
    setName(undefined);
  };
  const disk = disks.find(({ metadata }) => metadata.name === name && !metadata.deletionTimestamp);
  const mounted = mountedDisks.find((it) => it.name === name);
  return (
    <Sheet isOpen onClose={onClose} title={texts.title} subtitle={!name && texts.lead}>
      <div className="nas-steps">
        {!chosen && <ServerForm earlier={earlier} onChosen={setChosen} />}
        {chosen && !name && (
          <>
            <ShareForm chosen={chosen} onAdded={setName} />
            <Button look="plain" onClick={startAgain}>
              {texts.back}
            </Button>
          </>
        )}
        {name &&
          (disk && mounted ? (
            <Folders {...{ disk, mounted, onClose }} />
          ) : (
            <Connection disk={disk} onRemoved={startAgain} />
          ))}
      </div>
    </Sheet>
  );
}

/** Until the disk is mounted: its approval, or what is wrong and the way out of that. */
function Connection({ disk, onRemoved }: { disk?: Disk; onRemoved: () => void }) {
  // A form that was sent stays busy, and the next password may be wrong too.
  const [attempt, setAttempt] = useState(0);
  const remove = useAction((it: Disk) => removeWithAccount(it).then(onRemoved));
  const { summary, reason, message } = disk?.status ?? {};
  if (disk && reason === 'ApprovalRequired')
    return <PendingApproval object={{ kind: 'Disk', name: disk.metadata.name }} />;
  if (!disk || !message || summary === 'Progressing' || summary === 'Ready')
    return (
      <p role="status">
        <Mark name="busy">{texts.connecting}</Mark>
      </p>
    );
  return (
    <>
      <p role="alert">
        <Sentence>{capitalise(message)}</Sentence>
      </p>
      {needsAccount(disk) && <AccountForm key={attempt} disk={disk} onSaved={() => setAttempt(attempt + 1)} />}
      {remove.error && <Failure title={t.storage.failed} error={remove.error} />}
      <Button look="plain" unavailable={remove.unavailable} onClick={() => remove.run(disk)}>
        {texts.startAgain}
      </Button>
    </>
  );
}

function Folders({ disk, mounted, onClose }: { disk: Disk; mounted: MountedDisk; onClose: () => void }) {
  const [added, setAdded] = useState<string[]>([]);
  const last = added.at(-1);
  return (
    <>
      <p role="status">{last ? texts.folderAdded(last) : texts.connected(mounted.name)}</p>
      <FolderForm key={added.length} {...{ disk, mounted }} onCreated={(title) => setAdded([...added, title])} />
      <p className="small soft">{texts.notBackedUp}</p>
      <Button onClick={onClose}>{texts.done}</Button>
    </>
  );
}
