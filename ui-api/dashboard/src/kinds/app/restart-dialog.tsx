import type { App } from '../../api/resources';
import { useAction } from '../../components/use-action';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Sheet } from '../../ui/sheet';
import { Failure } from '../../ui/states';
import { restartApp } from './actions';
import { appName } from './status';

export function RestartDialog({ app, onClose }: { app: App; onClose: () => void }) {
  const texts = t.app.restart;
  const restart = useAction(() => restartApp(app), onClose);
  const unavailable = restart.unavailable || (restart.isAsked && t.configuration.wait);
  return (
    <Sheet isOpen onClose={onClose} title={texts.title(appName(app))} subtitle={texts.text}>
      {restart.error && <Failure title={t.app.menu.failed} error={restart.error} />}
      <div className="acts">
        <Button look="main" unavailable={unavailable} onClick={() => restart.run()}>
          {texts.action(appName(app))}
        </Button>
        <Button look="plain" onClick={onClose}>
          {t.shell.keepIt}
        </Button>
      </div>
    </Sheet>
  );
}
