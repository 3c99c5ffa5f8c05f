import { use } from 'react';
import type { MachineUpdates } from '../../../api/machine-updates';
import { ShownMachine } from '../../../api/machines';
import { saveMachine, useMachine } from '../../../api/settings';
import { FocusTarget } from '../../../components/focus-target';
import { useAction } from '../../../components/use-action';
import { DEFAULT_WINDOW } from '../../../kinds/app/updates/status';
import { t } from '../../../texts/texts';
import { Field, Tick } from '../../../ui/field';
import { Failure } from '../../../ui/states';

const texts = t.machineUpdates.atNight;

export function AtNight({ updates }: { updates: MachineUpdates }) {
  const machine = use(ShownMachine);
  const [own, ofMain] = [useMachine(machine)?.spec.updates, useMachine()?.spec.updates];
  // A further machine follows the first one until it has a policy of its own.
  const policy = { ...(own ?? ofMain), security: own?.security ?? ofMain?.security ?? !updates.isSecurityUndecided };
  const save = useAction((change: object) =>
    saveMachine({ updates: own ? change : { ...ofMain, ...change } }, machine),
  );
  const times = policy.window ?? DEFAULT_WINDOW;
  const choices = (['hearth', 'security', 'restart'] as const).filter(
    (choice) => (own ?? ofMain)?.[choice] || (choice === 'hearth' ? updates.source : updates.security),
  );
  return (
    <>
      {choices.map((choice) => (
        <Tick
          key={choice}
          label={texts[choice]}
          hint={choice === 'hearth' && updates.installation === 'Appliance' && t.machineUpdates.restarts}
          checked={policy[choice] ?? false}
          onChange={(isOn) => save.run({ [choice]: isOn })}
        />
      ))}
      {choices.some((choice) => policy[choice]) && (
        <FocusTarget name="window">
          <div className="update-window">
            {(['start', 'end'] as const).map((limit) => (
              <Field
                key={`${limit} ${times[limit]}`}
                type="time"
                label={t.update.policy.limits[limit]}
                defaultValue={times[limit]}
                onBlur={({ target: { value } }) =>
                  value !== times[limit] && save.run({ window: { ...times, [limit]: value } })
                }
              />
            ))}
          </div>
          <p className="small soft">{texts.hint}</p>
        </FocusTarget>
      )}
      {save.error && <Failure title={t.settings.notSaved} error={save.error} />}
    </>
  );
}
