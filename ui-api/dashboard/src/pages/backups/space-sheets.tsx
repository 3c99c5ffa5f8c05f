/** The forms of a space for a friend. */

import { useState } from 'react';
import { changeSpace, createCode, createSpace, removeSpace, spaceName, useSpaces } from '../../api/backup-spaces';
import { MAIN } from '../../api/machines';
import { hostOutside, useRemoteAccess } from '../../api/remote';
import type { BackupSpace } from '../../api/resources';
import { isHosted } from '../../api/sign-in';
import { listMounted, useDisks } from '../../api/storage';
import { useApprovalStep } from '../../components/approval-step';
import { accountName } from '../../lib/account-name';
import { serverNow } from '../../lib/clock';
import { parseBytes } from '../../lib/format';
import { t } from '../../texts/texts';
import { CopyButton } from '../../ui/copy-button';
import { Field, Select, Tick } from '../../ui/field';
import { Sheet } from '../../ui/sheet';
import { CredentialForm, VERBATIM } from '../sign-in/credential-form';
import { freeName } from './location';

const texts = t.friends;
const DAY_MS = 24 * 60 * 60 * 1000;

interface SpaceProps {
  space: BackupSpace;
  onClose: () => void;
}

/** Offers a space, or changes `space`. */
export function SpaceSheet({ space, onClose }: Pick<SpaceProps, 'onClose'> & Partial<SpaceProps>) {
  const taken = useSpaces().items.map(({ metadata }) => metadata.name);
  const disks = listMounted(useDisks(MAIN).items, 'folders');
  const outsideHost = hostOutside(useRemoteAccess().access);
  const approval = useApprovalStep(onClose);
  const send = async (value: (name: string) => string) => {
    const [title, address] = [value('name').trim(), value('address').trim().replace(/\.$/, '').toLowerCase()];
    const spec = { quota: `${value('quota')}G`, address };
    if (space) return changeSpace(space, spec).then(onClose);
    const name = freeName(accountName(title) || 'friend', taken);
    await createSpace(name, title, { ...spec, disk: value('disk') || undefined });
    approval.begin({ kind: 'BackupSpace', plural: 'backupspaces', name });
  };
  return (
    <Sheet isOpen onClose={onClose} title={space ? spaceName(space) : texts.offer}>
      {approval.step ?? (
        <CredentialForm send={send} button={space ? t.shell.save : texts.offer}>
          {(problem) => (
            <>
              {!space && <Field required data-autofocus name="name" maxLength={64} label={texts.name} />}
              <Field
                {...{ required: true, type: 'number', min: 1 }}
                name="quota"
                label={texts.quota}
                defaultValue={space ? Math.ceil(parseBytes(space.spec.quota) / 1e9) : 100}
                problem={problem('spec.quota')}
              />
              <Field
                {...VERBATIM}
                name="address"
                label={texts.address}
                hint={texts.addressHint}
                defaultValue={space?.spec.address ?? (isHosted() ? location.hostname : outsideHost)}
                problem={problem('spec.address')}
              />
              {!space && disks.length > 0 && (
                <Select name="disk" label={texts.disk}>
                  <option value="">{texts.dataDisk}</option>
                  {disks.map((name) => (
                    <option key={name}>{name}</option>
                  ))}
                </Select>
              )}
            </>
          )}
        </CredentialForm>
      )}
    </Sheet>
  );
}

/** The code is in memory only while this is open. */
export function CodeSheet({ space, onClose }: SpaceProps) {
  const [code, setCode] = useState('');
  return (
    <Sheet isOpen onClose={onClose} title={spaceName(space)}>
      {code ? (
        <div className="backup-form">
          <p>{texts.code.send}</p>
          <div className="ssh-key">
            <code>{code}</code>
            <CopyButton text={code} label={texts.code.name} />
          </div>
        </div>
      ) : (
        <CredentialForm button={texts.code.make} send={() => createCode(space).then(setCode)}>
          {() => <p>{space.spec.passwordSha256 ? texts.code.ends : texts.code.send}</p>}
        </CredentialForm>
      )}
    </Sheet>
  );
}

export function UndoSheet({ space, onClose }: SpaceProps) {
  // Swedish writes dates as a date field needs them.
  const daysAgo = (days: number) => new Date(serverNow().getTime() - days * DAY_MS).toLocaleDateString('sv');
  const send = (value: (name: string) => string) =>
    changeSpace(space, { returnTo: new Date(`${value('day')}T00:00`).toISOString() }).then(onClose);
  return (
    <Sheet isOpen onClose={onClose} title={texts.undo.open} subtitle={texts.undo.lead}>
      <CredentialForm button={texts.undo.submit} send={send}>
        {() => <Field required type="date" name="day" min={daysAgo(29)} max={daysAgo(0)} label={texts.undo.day} />}
      </CredentialForm>
    </Sheet>
  );
}

export function RemoveSheet({ space, onClose }: SpaceProps) {
  const [deletesBackups, setDeletesBackups] = useState(false);
  return (
    <Sheet isOpen onClose={onClose} title={texts.remove.title(spaceName(space))} subtitle={texts.remove.lead}>
      <CredentialForm button={texts.remove.open} send={() => removeSpace(space, deletesBackups).then(onClose)}>
        {() => <Tick label={texts.remove.alsoFiles} checked={deletesBackups} onChange={setDeletesBackups} />}
      </CredentialForm>
    </Sheet>
  );
}
