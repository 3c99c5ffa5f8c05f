/** An app whose first visitor becomes its administrator stays closed to others until somebody confirms its setup. */

import type { App } from '../../api/resources';
import { useCurrentUser } from '../../api/session';
import { useUserNames } from '../../api/users';
import { SheetButton } from '../../components/sheet-button';
import { useAction } from '../../components/use-action';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Fact } from '../../ui/facts';
import { Sheet } from '../../ui/sheet';
import { Failure } from '../../ui/states';
import { patchApp } from './actions';
import { openUrl } from './address';
import { appName, awaitsSetup, canOpen, isAvailable } from './status';

const texts = t.access.setup;

const changeSetup = (app: App, setup: object) => patchApp(app, { spec: { access: { setup } } });

export function SetupFact({ app }: { app: App }) {
  if (!awaitsSetup(app)) return null;
  return (
    <Fact label={texts.label} action={<ConfirmSetupButton app={app} />}>
      <SetupHint app={app} />
    </Fact>
  );
}

export function SetupHint({ app }: { app: App }) {
  const [user, names] = [useCurrentUser(), useUserNames()];
  const by = app.spec.access?.setup?.by;
  const takeOver = useAction(() => changeSetup(app, { by: user.hasAccount ? user.name : null }));
  if (!by || by === user.name) {
    const url = canOpen(app) && openUrl(app);
    return (
      <p>
        {by ? texts.onlyYou : texts.onlyAdmins}{' '}
        {url && (
          <a href={url} target="_blank" rel="noreferrer">
            {texts.open}
          </a>
        )}
      </p>
    );
  }
  return (
    <>
      <p>
        {texts.onlyOther(names.get(by) ?? by)}{' '}
        <Button look="link" unavailable={takeOver.unavailable} onClick={() => takeOver.run()}>
          {texts.takeOver}
        </Button>
      </p>
      {takeOver.error && <Failure title={texts.takeOver} error={takeOver.error} />}
    </>
  );
}

export function ConfirmSetupButton({ app }: { app: App }) {
  return (
    <SheetButton sheet={(onClose) => <ConfirmSheet app={app} onClose={onClose} />}>
      {texts.confirm}
      <span className="sr"> {appName(app)}</span>
    </SheetButton>
  );
}

function ConfirmSheet({ app, onClose }: { app: App; onClose: () => void }) {
  const confirm = useAction(() => changeSetup(app, { done: true }), onClose);
  return (
    <Sheet isOpen onClose={onClose} title={texts.question(appName(app))} subtitle={texts.warning}>
      {confirm.error && <Failure title={texts.confirm} error={confirm.error} />}
      <p>{texts.afterwards(t.access.who[app.spec.access?.who ?? 'Everyone'])}</p>
      <div className="acts">
        <Button
          look="main"
          unavailable={isAvailable(app) ? confirm.unavailable : texts.notRunning}
          onClick={() => confirm.run()}
        >
          {texts.yes}
        </Button>
        <Button look="plain" onClick={onClose}>
          {texts.notYet}
        </Button>
      </div>
    </Sheet>
  );
}
