/** The places for backups with their state, and the restores that are under way or have just ended. */
import { useLocation, useNavigate } from '@tanstack/react-router';
import { useBackups, useTargets } from '../../api/backup-targets';
import { openedBundle } from '../../api/bundle';
import { useSafety } from '../../api/safety';
import { describeSafety } from '../../components/safety-words';
import { useConnectionReason } from '../../components/use-action';
import { useTitle } from '../../components/use-title';
import { useNow } from '../../lib/clock';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Failure, Forbidden, Loading } from '../../ui/states';
import { NotificationsLine } from '../notifications/notifications-line';
import { ItemList } from './item-list';
import { RestoreList } from './restore-list';
import { SetUpSheet } from './set-up-steps';
import { Spaces } from './spaces';
import { hasProblem } from './status';
import { TargetCard } from './target-card';
import { useItems } from './use-items';
import './backups.css';

const texts = t.backups;
const MANUAL = [
  ['back-up', 'backup/setup'],
  ['restore', 'backup/restore'],
  ['new-machine', 'backup/disaster-recovery'],
  ['friends', 'backup/off-site'],
] as const;

const isBeingSetUp = ({ status }: { status?: { reason?: string | null } | null }) =>
  ['ApprovalRequired', 'BackupKeyUnconfirmed'].includes(status?.reason ?? '');

export default function BackupsPage() {
  const { items: targets, isComplete, denial } = useTargets();
  const backups = useBackups().items;
  const query = new URLSearchParams(useLocation().searchStr);
  const navigate = useNavigate();
  const unavailable = useConnectionReason();
  const now = useNow();
  const { safety, isLoading, error } = useSafety();
  const { nameOf } = useItems();
  useTitle(texts.title);
  if (denial) return <Forbidden denial={denial} />;
  if (!isComplete) return <Loading lines={6} />;
  const isEmpty = targets.length === 0;
  const { sentence, notes } = describeSafety(safety, nameOf, now);
  const show = (href: string) => void navigate({ href, replace: true, resetScroll: false });
  const close = () => show(paths.backups);
  const isSettingUp = query.has('add') || query.has('added');
  if (isLoading && !isEmpty && !isSettingUp) return <Loading lines={6} />;
  return (
    <div className="backups">
      <h1>
        <span>{isEmpty ? texts.nothing : sentence}</span>{' '}
        {targets.some(hasProblem) && (
          <span>{targets.filter(hasProblem).every(isBeingSetUp) ? texts.nextStep : texts.needsYou}</span>
        )}
      </h1>
      <p className="soft lead">{isEmpty ? `${texts.nothingHint} ${texts.lead}` : notes.join(' ') || texts.lead}</p>
      {error && !isEmpty && <Failure title={t.shell.loadFailed(t.safety.listTitle)} error={error} />}
      <RestoreList />
      {targets.map((target) => (
        <TargetCard
          key={target.metadata.uid}
          {...{ target, safety }}
          backups={backups.filter(({ spec }) => spec.target === target.metadata.name)}
        />
      ))}
      <Button look={isEmpty ? 'main' : 'plain'} unavailable={unavailable} onClick={() => show(paths.newBackupTarget)}>
        {isEmpty ? texts.setUp : texts.addPlace}
      </Button>
      {!isEmpty && !openedBundle() && <NotificationsLine />}
      {!isEmpty && safety && <ItemList items={safety.items} targets={targets} />}
      <Spaces />
      <nav className="manual-links small" aria-label={texts.manual.title}>
        <span className="soft">{texts.manual.title}</span>
        {MANUAL.map(([label, page]) => (
          <a key={page} href={paths.manual(page)} target="_blank" rel="noreferrer">
            {texts.manual[label]}
          </a>
        ))}
      </nav>
      {isSettingUp && (
        <SetUpSheet
          name={query.get('added')}
          onCreated={(name) => show(paths.addedBackupTarget(name))}
          onClose={close}
        />
      )}
    </div>
  );
}
