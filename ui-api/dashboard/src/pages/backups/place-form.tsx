/** The place of a target. A drive that is erased for it is confirmed and approved in the same form. */
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { createTarget, loadDisks, loadHeldItems, moveTarget, useTargets } from '../../api/backup-targets';
import { RequestError } from '../../api/errors';
import { MAIN } from '../../api/machines';
import type { BackupTarget } from '../../api/resources';
import { type Drive, erase, removeErasure, useDisks, usePendingErasure, useStorage } from '../../api/storage';
import { ApprovalPassword } from '../../components/approval-form';
import { list } from '../../components/issue-words';
import { t } from '../../texts/texts';
import { Field, Tick } from '../../ui/field';
import { Mark } from '../../ui/mark';
import { Empty, Failure, Loading } from '../../ui/states';
import { EraseProof, isBlank, readProof } from '../disks/erase-proof';
import { CredentialForm, VERBATIM } from '../sign-in/credential-form';
import { DiskChoice, findDefault, listOptions } from './disk-choice';
import { DEFAULT_PATH, findShare, freeName, kindOf, type PlaceKind, readPlace } from './location';
import { DISK_POLLING, LocationFields, locationProblems } from './location-fields';
import { useItems } from './use-items';

const texts = t.backups.place;
const NAMED_ITEMS = 4;

type Value = (name: string) => string;
type Problem = (field: string) => string | undefined;

interface PlaceFormProps {
  /** Without one, a new target is created. */
  target?: BackupTarget;
  /** `refusal` says what was wrong with the password for an erasure. */
  onSaved: (name: string, refusal?: string) => void;
}

export function PlaceForm({ target, onSaved }: PlaceFormProps) {
  const mounted = useDisks(MAIN).items;
  const [chosenKind, setKind] = useState<PlaceKind>();
  const kind = chosenKind ?? kindOf(target?.spec ?? {}, mounted);
  const [wantsToKeep, setWantsToKeep] = useState(true);
  const [folder, setFolder] = useState<{ path: string; holds: string[] }>();
  const [accepted, setAccepted] = useState<string>();
  const { disks, chosen, drive, fields } = useDiskFields(kind === 'disk', target);
  const taken = useTargets().items.map(({ metadata }) => metadata.name);
  const erasure = usePendingErasure(target?.spec.disk?.uuid);
  const canKeep = !!target?.spec.credentials && kindOf(target.spec) === kind && kind !== 'friend';
  const keeps = canKeep && wantsToKeep;
  const risk = (kind === 'folder' || kind === 'nas') && folder ? { id: folder.path, holds: folder.holds } : chosen;
  const send = async (value: Value) => {
    if (kind === 'disk' && !chosen) throw new Error(texts.chooseDisk);
    const name = target?.metadata.name ?? freeName(kind === 'disk' ? 'usb' : kind, taken);
    if (drive) return onSaved(name, await eraseForBackups(name, drive, value));
    const place = readPlace(kind, value, disks.data ?? []);
    const path = place.location.folder;
    // The page with the key prints the title, and a new machine needs the share.
    if (kind === 'nas') place.title = findShare(path, mounted) ?? place.title;
    const holds = path ? await loadHeldItems(path) : (chosen?.holds ?? []);
    if (path) setFolder({ path, holds });
    if (holds.length > 0 && accepted !== (path ?? chosen?.id))
      throw new RequestError(422, t.drives.acceptFirst, 'Invalid', [{ field: 'risk', message: t.drives.acceptFirst }]);
    if (erasure && place.location.disk?.uuid !== erasure.spec.uuid) await removeErasure(erasure);
    await (target ? moveTarget(target, place, keeps) : createTarget(name, place));
    onSaved(name);
  };
  const button = drive ? t.drives.eraseForBackups : target ? texts.save : texts.submit;
  return (
    <CredentialForm {...{ send, button }} isRisky={!!drive}>
      {(problem) => (
        <>
          <LocationFields
            {...{ kind, disks }}
            onKind={setKind}
            initial={target?.spec}
            problems={locationProblems(problem)}
            credentials={keeps ? 'kept' : 'asked'}
            diskFields={fields(problem)}
          />
          {canKeep && <Tick label={texts.keepCredentials} checked={wantsToKeep} onChange={setWantsToKeep} />}
          {risk && risk.holds.length > 0 && (
            <>
              <SameDriveWarning items={risk.holds} />
              <Tick
                label={t.drives.useAnyway}
                problem={problem('risk')}
                checked={accepted === risk.id}
                onChange={(isOn) => setAccepted(isOn ? risk.id : undefined)}
              />
            </>
          )}
        </>
      )}
    </CredentialForm>
  );
}

function eraseForBackups(name: string, drive: Drive, value: Value) {
  return erase({
    disk: name,
    drives: [readProof(drive, 0, value)],
    forBackups: true,
    displayName: drive.model ? texts.diskTitle(drive.model) : texts.kinds.disk,
    password: value('approval') || undefined,
  });
}

/** Only a new target erases a drive, since an old one knows its backups by their place. */
function useDiskFields(isShown: boolean, target?: BackupTarget) {
  const known = target?.spec.disk;
  const [id, setId] = useState(known?.uuid);
  const disks = useQuery({ ...DISK_POLLING, queryKey: ['disks'], queryFn: loadDisks, enabled: isShown });
  const storage = useStorage([], MAIN, isShown && !target);
  const options = listOptions(disks.data ?? [], (!target && storage.data?.drives) || [], known?.uuid);
  const chosen = !isShown ? undefined : id ? options.find((option) => option.id === id) : findDefault(options);
  const drive = chosen?.drive;
  const error = disks.error ?? storage.error;
  const fields = (problem: Problem) => {
    if (options.length === 0 && error) return <Failure title={texts.noDisks} error={error} />;
    if (!disks.data && !error) return <Loading lines={2} />;
    if (options.length === 0 && storage.isLoading) return <Loading lines={2} />;
    if (options.length === 0) return <Empty title={texts.noDisks}>{t.drives.plugIn}</Empty>;
    return (
      <>
        <DiskChoice {...{ options, chosen }} onChoose={setId} />
        {drive && (
          <div key={drive.fingerprint} className="credentials">
            <p>
              <b>{t.storage.erase.lead}</b>
            </p>
            <EraseProof drive={drive} problem={problem('drives[0]')} />
            {storage.data?.takesPassword && (
              <ApprovalPassword isErasure autoFocus={isBlank(drive) && isPointerUsed()} />
            )}
          </div>
        )}
        {chosen && !drive && (
          <Field
            {...VERBATIM}
            name="path"
            label={texts.diskPath}
            defaultValue={known?.path ?? DEFAULT_PATH}
            problem={problem('spec.disk.path')}
          />
        )}
      </>
    );
  };
  return { disks, chosen, drive, fields };
}

/** Arrow keys choose each drive that they pass, so they must keep the focus. */
const isPointerUsed = () => !document.activeElement?.matches(':focus-visible');

function SameDriveWarning({ items }: { items: string[] }) {
  const { nameOf } = useItems();
  const names = items.slice(0, NAMED_ITEMS).map(nameOf);
  const more = items.length > NAMED_ITEMS ? [t.drives.more(items.length - NAMED_ITEMS)] : [];
  return (
    <div className="banner" role="status">
      <Mark name="flaw" />
      <div>
        <b>{t.drives.holdsData}</b>
        <p className="small">{t.drives.lostTogether(list([...names, ...more]))}</p>
      </div>
    </div>
  );
}
