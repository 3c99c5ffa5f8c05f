import { requestFolderBackup } from '../../api/backup-targets';
import { useAction } from '../../components/use-action';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Failure } from '../../ui/states';

const texts = t.safety.onNas;

/** Says whether files that were on another NAS already are backed up, and lets an admin change that. */
export function OptionalItem({ item, name, isRequested }: { item: string; name: string; isRequested: boolean }) {
  const { run, error, unavailable } = useAction(() => requestFolderBackup(item, !isRequested));
  const label = isRequested ? texts.leaveOut : texts.include;
  return (
    <>
      <p className="small soft">{isRequested ? texts.requested : texts.notRequested}</p>
      <Button look="plain" unavailable={unavailable} aria-label={t.safety.pair(label, name)} onClick={() => run()}>
        {label}
      </Button>
      {error && <Failure title={t.backups.failed} error={error} />}
    </>
  );
}
