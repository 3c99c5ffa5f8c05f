import { requestFolderBackup } from '../../api/backup-targets';
import type { ItemSafety } from '../../api/safety';
import { useAction } from '../../components/use-action';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Failure } from '../../ui/states';

const texts = t.safety.onNas;

/** Says whether a folder on a NAS is backed up, and lets an admin decide or change that. */
export function OptionalItem({ item: { item, rating, isRequested }, name }: { item: ItemSafety; name: string }) {
  const { run, error, unavailable } = useAction((isIncluded: boolean) => requestFolderBackup(item, isIncluded));
  const isUndecided = rating === 'Undecided';
  const choices = isUndecided ? [true, false] : [!isRequested];
  return (
    <>
      <p className="small soft">{isUndecided ? texts.undecided : isRequested ? texts.requested : texts.notRequested}</p>
      <div className="acts">
        {choices.map((isIncluded) => {
          const label = isIncluded ? texts.include : texts.leaveOut;
          return (
            <Button
              key={label}
              look={isUndecided && isIncluded ? 'main' : 'plain'}
              unavailable={unavailable}
              aria-label={t.safety.pair(label, name)}
              onClick={() => run(isIncluded)}
            >
              {label}
            </Button>
          );
        })}
      </div>
      {error && <Failure title={t.backups.failed} error={error} />}
    </>
  );
}
