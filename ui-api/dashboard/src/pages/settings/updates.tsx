import { checkForUpdates, useMachineUpdates } from '../../api/machine-updates';
import { t } from '../../texts/texts';
import { Mark } from '../../ui/mark';
import { Failure, Loading } from '../../ui/states';
import { Time } from '../../ui/time';
import { AtNight } from './updates/at-night';
import { NewVersion } from './updates/new-version';
import { Obstacle } from './updates/obstacle';
import { RequestButton } from './updates/request-button';
import { Security } from './updates/security';

const texts = t.machineUpdates;

export function Updates() {
  const { data: updates, error, isLoading, refetch } = useMachineUpdates();
  const canUpdate = updates && updates.installation !== 'Executable';
  return (
    <section className="settings-section" aria-label={texts.title}>
      <h2>{texts.title}</h2>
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
          <Security updates={updates} />
          {updates.needsRestart && <Mark name="need">{texts.needsRestart}</Mark>}
          <RequestButton send={checkForUpdates} unavailable={updates.isChecking && texts.checking}>
            {updates.isChecking ? texts.checking : texts.check}
          </RequestButton>
          {updates.checkedAt && (
            <p className="small soft">
              {texts.checked} <Time at={updates.checkedAt} />
            </p>
          )}
          <AtNight updates={updates} />
        </>
      )}
    </section>
  );
}
