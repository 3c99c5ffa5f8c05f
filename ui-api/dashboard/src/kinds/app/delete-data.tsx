import { useQueryClient } from '@tanstack/react-query';
import { request } from '../../api/client';
import { bringBack, type RemovedApp } from '../../api/removed-apps';
import { type App, objectPath } from '../../api/resources';
import { SheetButton } from '../../components/sheet-button';
import { useAction } from '../../components/use-action';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Sheet } from '../../ui/sheet';
import { Failure } from '../../ui/states';
import { removeApp, stopApp } from './actions';
import { appName } from './status';

const texts = t.app.deleteData;
const POLL_INTERVAL = 200;
const POLLS = 150;

/** Only an App can delete its data, so the app is brought back first. If this is cut short, it is on Home again. */
async function deleteData(removed: RemovedApp): Promise<void> {
  await bringBack(removed);
  const [namespace, name = ''] = removed.name.split('/');
  const load = () => request<App>(objectPath('apps', { namespace, name }));
  await stopApp(await load());
  for (let poll = 0; poll < POLLS; poll++) {
    const app = await load();
    // Before its controller has seen it, the App would be removed without its data.
    if (app.status?.observedGeneration === app.metadata.generation) return removeApp(app, true);
    await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL));
  }
  throw new Error(texts.slow);
}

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
