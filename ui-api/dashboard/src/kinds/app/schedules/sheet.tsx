import { type FormEvent, useState } from 'react';
import { RequestError } from '../../../api/errors';
import type { App } from '../../../api/resources';
import type { Schedule } from '../../../api/schedules';
import { useAction } from '../../../components/use-action';
import { capitalise } from '../../../lib/field-name';
import { t } from '../../../texts/texts';
import { Button } from '../../../ui/button';
import { Choice, Field, Select } from '../../../ui/field';
import { Sheet } from '../../../ui/sheet';
import { Failure } from '../../../ui/states';
import { replaceSpec } from '../actions';
import { toCommand, toLine } from './command-line';

const texts = t.schedules;
const VERBATIM = { autoCapitalize: 'none', autoCorrect: 'off', spellCheck: false };
const ACTIONS = ['Command', 'Restart'] as const;
const FIELDS = ['name', 'schedule', 'command', 'service', 'timeoutSeconds'];
const DEFAULT_TIMEOUT_SECONDS = 3600;

function readSchedule(form: HTMLFormElement, action: (typeof ACTIONS)[number], stored?: Schedule): Schedule {
  const data = new FormData(form);
  const value = (name: string) => String(data.get(name) ?? '').trim();
  const common = { name: stored?.name ?? value('name').toLowerCase(), schedule: value('schedule') };
  if (action === 'Restart') return { ...common, action };
  const seconds = Math.round(Number(value('minutes')) * 60);
  return {
    ...common,
    command: toCommand(value('command'), stored?.command),
    service: value('service') || stored?.service,
    user: stored?.user,
    timeoutSeconds: seconds === DEFAULT_TIMEOUT_SECONDS ? undefined : seconds,
  };
}

/** Adds a schedule to an app, or changes or removes one. */
export function ScheduleSheet({ app, stored, onClose }: { app: App; stored?: Schedule; onClose: () => void }) {
  const all = app.spec.schedules ?? [];
  const [action, setAction] = useState(stored?.action ?? 'Command');
  const save = useAction(
    (schedules: Schedule[]) =>
      replaceSpec(app, { ...app.spec, schedules: schedules.length > 0 ? schedules : undefined }),
    onClose,
  );
  const unavailable = save.unavailable || (save.isAsked && t.configuration.wait);
  const services = (app.status?.services ?? []).map(({ name }) => name);
  const index = stored ? all.findIndex(({ name }) => name === stored.name) : all.length;
  const causes = save.error instanceof RequestError ? save.error.causes : [];
  const problem = (name: string) => {
    const message = causes.find(({ field }) => field === `spec.schedules[${index}].${name}`)?.message;
    return message && `${capitalise(message)}.`;
  };
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    if (!unavailable) save.run(all.toSpliced(index, 1, readSchedule(event.currentTarget, action, stored)));
  };
  const options = ACTIONS.map((value) => ({ value, label: texts.actions[value] }));
  return (
    <Sheet isOpen onClose={onClose} title={stored?.name ?? texts.add} subtitle={texts.lead}>
      <form className="schedule-form" onSubmit={submit}>
        {!stored && (
          <Field
            {...VERBATIM}
            required
            name="name"
            label={texts.name}
            hint={texts.nameHint}
            problem={problem('name')}
          />
        )}
        <Field
          {...VERBATIM}
          required
          name="schedule"
          label={texts.cron}
          hint={texts.cronHint}
          defaultValue={stored?.schedule ?? '0 2 * * *'}
          problem={problem('schedule')}
        />
        <div>
          <Choice label={texts.action} options={options} value={action} onChange={setAction} />
        </div>
        {action === 'Command' && (
          <>
            <Field
              {...VERBATIM}
              required
              name="command"
              label={texts.command}
              hint={texts.commandHint}
              defaultValue={toLine(stored?.command)}
              problem={problem('command')}
            />
            {services.length > 1 && (
              <Select
                name="service"
                label={texts.service}
                defaultValue={stored?.service ?? app.spec.mainService ?? undefined}
                problem={problem('service')}
              >
                {services.map((name) => (
                  <option key={name}>{name}</option>
                ))}
              </Select>
            )}
            <Field
              required
              type="number"
              min={0}
              max={1440}
              step="any"
              name="minutes"
              label={texts.timeout}
              defaultValue={(stored?.timeoutSeconds ?? DEFAULT_TIMEOUT_SECONDS) / 60}
              problem={problem('timeoutSeconds')}
            />
          </>
        )}
        {save.error && !FIELDS.some(problem) && <Failure title={t.app.menu.failed} error={save.error} />}
        <div className="acts">
          <Button type="submit" look="main" unavailable={unavailable}>
            {t.shell.save}
          </Button>
          {stored && (
            <Button look="risk" unavailable={unavailable} onClick={() => save.run(all.toSpliced(index, 1))}>
              {texts.remove}
            </Button>
          )}
        </div>
      </form>
    </Sheet>
  );
}
