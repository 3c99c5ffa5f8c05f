/** The guide "Back up my phone": choose Immich or a camera folder, connect a sync app, and see the last upload. */
import { type PhoneBackup, usePhoneBackup, useSavePhoneBackup } from '../../api/phone-backup';
import { useCurrentUser } from '../../api/session';
import { SheetButton } from '../../components/sheet-button';
import { useAction } from '../../components/use-action';
import { useTitle } from '../../components/use-title';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Tick } from '../../ui/field';
import { Mark } from '../../ui/mark';
import { Sheet } from '../../ui/sheet';
import { Failure, Loading } from '../../ui/states';
import { Time } from '../../ui/time';
import { FolderForm } from './folder-form';
import { ImmichOffer } from './immich-offer';
import { SmbSettings, SyncAppSteps } from './sync-app';
import './phone-backup.css';

const texts = t.photos.backup;

export default function PhoneBackupPage() {
  useTitle(texts.title);
  const user = useCurrentUser();
  return (
    <div className="phone-backup">
      {user.hasAccount ? <Guide user={user.name} /> : <Choices />}
      <a href={paths.manual('users/phone-photos')} target="_blank" rel="noreferrer">
        {texts.manual}
      </a>
    </div>
  );
}

function Guide({ user }: { user: string }) {
  const { data: backup, error, refetch } = usePhoneBackup(user);
  return (
    <>
      {error && <Failure title={t.shell.loadFailed(texts.tab)} error={error} onRetry={() => void refetch()} />}
      {backup === undefined && !error && <Loading lines={4} />}
      {backup === null && <Choices user={user} />}
      {backup && (
        <>
          <Status backup={backup} />
          <SmbSettings backup={backup} />
          <SyncAppSteps />
          <Monitoring backup={backup} />
        </>
      )}
    </>
  );
}

function Choices({ user }: { user?: string }) {
  return (
    <>
      <h1>{texts.heading}</h1>
      <section>
        <h2>{texts.folder.title}</h2>
        <p className="soft">{texts.folder.lead}</p>
        {user ? <FolderForm user={user} /> : <p>{texts.needsAccount}</p>}
      </section>
      <ImmichOffer />
    </>
  );
}

function Status({ backup: { state, lastUploadAt, obstacle, share, path } }: { backup: PhoneBackup }) {
  const isUndetected = state === 'Overdue' && obstacle;
  return (
    <section>
      <h1>{isUndetected ? texts.undetected : texts.states[state]}</h1>
      <p role="status">
        {state === 'Waiting' && !obstacle && <Mark name="busy">{texts.waiting}</Mark>}
        {lastUploadAt && (
          <Mark name={state === 'Active' ? 'ready' : 'flaw'}>
            {texts.lastUpload} <Time at={lastUploadAt} />
          </Mark>
        )}
      </p>
      {obstacle && <p className="soft">{texts.obstacles[obstacle]}</p>}
      {state === 'Overdue' && !obstacle && <p className="soft">{texts.overdueHint}</p>}
      {lastUploadAt && state !== 'Blocked' && (
        <a className="btn main" href={paths.folder({ share, path })}>
          {texts.folder.open}
        </a>
      )}
    </section>
  );
}

function Monitoring({ backup }: { backup: PhoneBackup }) {
  const save = useAction(useSavePhoneBackup(backup.user));
  const changeFolder = (onClose: () => void) => (
    <Sheet isOpen onClose={onClose} title={texts.folder.title}>
      <FolderForm user={backup.user} current={backup} onDone={onClose} />
    </Sheet>
  );
  return (
    <section>
      <Tick label={texts.warn} hint={texts.warnHint} checked={backup.warn} onChange={(warn) => save.run({ warn })} />
      {save.error && <Failure title={texts.failed} error={save.error} />}
      <div className="acts">
        <SheetButton sheet={changeFolder}>{texts.folder.change}</SheetButton>
        <Button look="plain" unavailable={save.unavailable} onClick={() => save.run(null)}>
          {texts.stop}
        </Button>
      </div>
      <p className="small soft">{texts.stopHint}</p>
    </section>
  );
}
