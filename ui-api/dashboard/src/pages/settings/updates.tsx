import { use } from 'react';
import { checkForUpdates, useMachineUpdates } from '../../api/machine-updates';
import { MAIN, ShownMachine } from '../../api/machines';
import { t } from '../../texts/texts';
import { Mark } from '../../ui/mark';
import { Failure, Loading } from '../../ui/states';
import { Time } from '../../ui/time';
import { AtNight } from './updates/at-night';
import { BySystem } from './updates/by-system';
import { NewVersion } from './updates/new-version';
import { Obstacle } from './updates/obstacle';
import { RequestButton } from './updates/request-button';
import { Security } from './updates/security';
import { Support } from './updates/support';
import './settings.css';

const texts = t.machineUpdates;

/** The updates of Hearth and of the system, for admins. */
export function Updates() {
  const { data: updates, error, isLoading, refetch } = useMachineUpdates();
  const canUpdate = updates && updates.installation !== 'Executable';
  const isMain = use(ShownMachine) === MAIN;
  // Without a source of releases, a check finds security updates at most.
  const check = updates?.source ? texts.check : updates?.security && texts.security.check;
  return (
    <section className="settings-section" aria-label={texts.heading}>
      <h2>{texts.heading}</h2>
      {isLoading && <Loading />}
      {error && !updates && <Failure title={t.machine.loadFailed} error={error} onRetry={refetch} />}
      {updates && (
        <p>
          {texts.running(updates.version)} {(!canUpdate || !updates.source) && texts.byHand}
        </p>
      )}
      {canUpdate && (
        <>
          {updates.isWithdrawn && <Mark name="flaw">{texts.withdrawn}</Mark>}
          <NewVersion updates={updates} />
          {updates.checkFailure && <Obstacle title={texts.checkFailed} message={updates.checkFailure.message} />}
          <Support system={updates.operatingSystem} />
          <Security updates={updates} />
          {updates.needsRestart && <Mark name="need">{texts.needsRestart}</Mark>}
          {check && (
            <RequestButton send={checkForUpdates} unavailable={updates.isChecking && texts.checking}>
              {updates.isChecking ? texts.checking : check}
            </RequestButton>
          )}
          {updates.checkedAt && (
            <p className="small soft">
              {texts.checked} <Time at={updates.checkedAt} />
            </p>
          )}
          <AtNight updates={updates} />
        </>
      )}
      {updates && isMain && <BySystem isOffered={!canUpdate} />}
    </section>
  );
}
