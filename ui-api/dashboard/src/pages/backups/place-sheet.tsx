import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { createTarget, loadDisks, moveTarget, useTargets } from '../../api/backup-targets';
import type { BackupTarget } from '../../api/resources';
import { t } from '../../texts/texts';
import { Tick } from '../../ui/field';
import { Sheet } from '../../ui/sheet';
import { CredentialForm } from '../sign-in/credential-form';
import { freeName, kindOf, readPlace } from './location';
import { DISK_POLLING, LocationFields, locationProblems } from './location-fields';

const texts = t.backups.place;

interface PlaceSheetProps {
  target?: BackupTarget;
  onClose: () => void;
  onSaved?: (name: string) => void;
}

/** Sets up a target, or changes the place of `target`. The result of Hearth's test appears on the Backups page. */
export function PlaceSheet({ target, onClose, onSaved = onClose }: PlaceSheetProps) {
  const [kind, setKind] = useState(kindOf(target?.spec ?? {}));
  const [wantsToKeep, setWantsToKeep] = useState(true);
  const disks = useQuery({ ...DISK_POLLING, queryKey: ['disks'], queryFn: loadDisks, enabled: kind === 'disk' });
  const taken = useTargets().items.map(({ metadata }) => metadata.name);
  const canKeep = !!target?.spec.credentials && kindOf(target.spec) === kind && kind !== 'friend';
  const keeps = canKeep && wantsToKeep;
  const send = async (value: (name: string) => string) => {
    const place = readPlace(kind, value, disks.data ?? []);
    if (place.location.disk?.uuid === '') throw new Error(texts.chooseDisk);
    const name = target?.metadata.name ?? freeName(kind === 'disk' ? 'usb' : kind, taken);
    if (target) await moveTarget(target, place, keeps);
    else await createTarget(name, place);
    onSaved(name);
  };
  return (
    <Sheet
      isOpen
      onClose={onClose}
      title={target ? t.backups.target.changePlace : texts.title}
      subtitle={!target && `${texts.lead} ${t.backups.steps.ahead}`}
    >
      <CredentialForm send={send} button={target ? texts.save : texts.submit}>
        {(problem) => (
          <>
            <LocationFields
              {...{ kind, disks }}
              onKind={setKind}
              initial={target?.spec}
              problems={locationProblems(problem)}
              credentials={keeps ? 'kept' : 'asked'}
            />
            {canKeep && <Tick label={texts.keepCredentials} checked={wantsToKeep} onChange={setWantsToKeep} />}
          </>
        )}
      </CredentialForm>
    </Sheet>
  );
}
