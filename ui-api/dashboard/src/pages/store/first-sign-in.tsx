import { useMachineAddress } from '../../api/addresses';
import { useFurtherMachine } from '../../api/machines';
import type { InstallPlan } from '../../api/plan';
import { InstallProgress, usePlannedApp } from '../../kinds/app/first-steps';
import { appState, awaitsSetup, isAvailable } from '../../kinds/app/status';
import { useNow } from '../../lib/clock';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { CopyButton } from '../../ui/copy-button';
import { Fact, Facts } from '../../ui/facts';
import { Sheet } from '../../ui/sheet';
import { Warnings } from './plan-facts';
import { plannedMachine } from './plan-machine';

const texts = t.add.signIn;

/** Shown after the installation has begun. */
export function FirstSignIn({ plan, onClose }: { plan: InstallPlan; onClose: () => void }) {
  const { user, password, note } = plan.firstSignIn ?? {};
  const [ofServer, machine] = [useMachineAddress(), useFurtherMachine(plannedMachine(plan))];
  const address = machine ? (machine.status?.address ?? machine.metadata.name) : ofServer;
  const [app, now] = [usePlannedApp(plan.app), useNow()];
  const state = app && appState(app, now);
  const isReady = app && isAvailable(app);
  const pendingTitle = !state || state.mark === 'busy' ? texts.title : texts.notReady;
  const title = (isReady ? texts.ready : pendingTitle)(plan.title);
  const foot = (
    <>
      <p className="small soft">{password && texts.keep}</p>
      <Button look="main" onClick={onClose}>
        {texts.done}
      </Button>
    </>
  );
  return (
    <Sheet isOpen onClose={onClose} title={title} subtitle={isReady ? texts.readyLead : texts.lead} foot={foot}>
      <Facts>
        <Warnings plan={plan} />
        {user && <Fact label={texts.user}>{user}</Fact>}
        {password && (
          <Fact label={texts.password} action={<CopyButton text={password} label={texts.password} />}>
            <code>{password}</code>
          </Fact>
        )}
        {note && <Fact label={texts.note}>{note}</Fact>}
        {plan.app.spec.permissions?.ports?.length ? (
          <Fact label={texts.server} action={<CopyButton text={address} label={texts.server} />}>
            {address}
          </Fact>
        ) : null}
        {awaitsSetup(plan.app) && <Fact label={t.access.setup.label}>{t.access.setup.afterInstall}</Fact>}
        <InstallProgress planned={plan.app} />
      </Facts>
    </Sheet>
  );
}
