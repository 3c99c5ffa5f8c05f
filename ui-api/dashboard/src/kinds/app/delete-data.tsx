import { useQueryClient } from '@tanstack/react-query';
import { deleteData, type RemovedApp } from '../../api/removed-apps';
import { SheetButton } from '../../components/sheet-button';
import { useAction } from '../../components/use-action';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Sheet } from '../../ui/sheet';
import { Failure } from '../../ui/states';
import { appName } from './status';

const texts = t.app.deleteData;

/** Deletes the data that a removed app has left. */
export function DeleteDataButton({ app }: { app: RemovedApp }) {
  const name = appName({ metadata: { name: app.name.split('/')[1] ?? app.name } });
  return (
    <SheetButton look="link" sheet={(onClose) => <ConfirmSheet app={app} name={name} onClose={onClose} />}>
      {texts.start}
      <span className="sr"> {name}</span>
    </SheetButton>
  );
}

function ConfirmSheet({ app, name, onClose }: { app: RemovedApp; name: string; onClose: () => void }) {
  const queries = useQueryClient();
  const action = useAction(
    () => deleteData(app),
    () => {
      onClose();
      void queries.invalidateQueries({ queryKey: ['removed apps'] });
    },
  );
  return (
    <Sheet isOpen onClose={onClose} title={texts.title(name)} subtitle={t.app.remove.dataRemoved}>
      {action.error && <Failure title={t.app.menu.failed} error={action.error} />}
      <p>{texts.how}</p>
      <div className="acts">
        <Button
          look="risk"
          unavailable={action.unavailable || (action.isAsked && t.shell.asked(texts.start))}
          onClick={() => action.run()}
        >
          {texts.action}
        </Button>
        <Button look="plain" onClick={onClose}>
          {t.shell.keepIt}
        </Button>
      </div>
    </Sheet>
  );
}
