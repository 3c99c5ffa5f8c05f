/** The part of an app's form that is about updates. */
import type { App } from '../../../api/resources';
import type { AppData } from '../../../api/updates';
import { FocusTarget } from '../../../components/focus-target';
import { type Form, listAt } from '../../../components/form/form';
import { t } from '../../../texts/texts';
import { Field, Select, Tick } from '../../../ui/field';
import { RegistryAccounts } from './registry-accounts';
import { DEFAULT_MINIMUM_AGE_DAYS, DEFAULT_WINDOW } from './status';

const { policy, classes, page } = t.update;
const POLICY = ['spec', 'updates', 'policy'];
const WINDOW = ['spec', 'updates', 'window'];
const MINIMUM_AGE = ['spec', 'updates', 'minimumAgeDays'];
const TRY_ON_COPY = ['spec', 'updates', 'tryOnCopy'];
const DATA = ['spec', 'data'];

export default function UpdateSettings({ app, form }: { app: App; form: Form }) {
  const isAutomatic = form.get(POLICY) === 'Auto';
  return (
    <>
      <h2>{page.title}</h2>
      <Tick
        label={policy.automatic}
        hint={policy.hint}
        checked={isAutomatic}
        onChange={(isOn) => form.set(POLICY, isOn ? 'Auto' : 'Manual')}
      />
      {isAutomatic && (
        <FocusTarget name="window">
          <WindowFields form={form} />
        </FocusTarget>
      )}
      {isAutomatic && <MinimumAgeField form={form} />}
      {isAutomatic && (
        <Tick
          label={t.update.trial.automatic}
          hint={t.update.trial.automaticHint}
          checked={form.get(TRY_ON_COPY) !== false}
          onChange={(isOn) => form.set(TRY_ON_COPY, isOn)}
        />
      )}
      <DataClasses directories={app.status?.data ?? []} form={form} />
      <FocusTarget name="registry">
        <RegistryAccounts app={app} form={form} />
      </FocusTarget>
    </>
  );
}

function WindowFields({ form }: { form: Form }) {
  const times = { ...DEFAULT_WINDOW, ...(form.get(WINDOW) as object | undefined) };
  return (
    <div className="group">
      <div className="members">
        {(['start', 'end'] as const).map((limit) => (
          <Field
            key={limit}
            type="time"
            label={policy.limits[limit]}
            hint={limit === 'start' && policy.clock}
            problem={form.problemAt([...WINDOW, limit])}
            value={times[limit]}
            onChange={({ target }) => form.set(WINDOW, { ...times, [limit]: target.value })}
          />
        ))}
      </div>
    </div>
  );
}

function MinimumAgeField({ form }: { form: Form }) {
  const days = form.get(MINIMUM_AGE);
  return (
    <Field
      type="number"
      min={0}
      max={90}
      label={policy.minimumAge}
      hint={policy.minimumAgeHint}
      placeholder={String(DEFAULT_MINIMUM_AGE_DAYS)}
      problem={form.problemAt(MINIMUM_AGE)}
      value={typeof days === 'number' ? days : ''}
      onChange={({ target }) => form.set(MINIMUM_AGE, target.value === '' ? undefined : Number(target.value))}
    />
  );
}

/** The spec may write `./config/` for the directory `config`. */
const plainPath = (path: unknown) => String(path).replace(/^\.\/|\/$/g, '');

function DataClasses({ directories, form }: { directories: AppData[]; form: Form }) {
  if (directories.length === 0) return null;
  const declared = listAt<AppData | null>(form, DATA);
  return (
    <fieldset className="field group">
      <legend>{classes.title}</legend>
      <p className="hint">{classes.hint}</p>
      {directories.map((directory) => {
        const found = declared.findIndex((entry) => plainPath(entry?.path) === plainPath(directory.path));
        const entry = declared[found] ?? directory;
        const path = [...DATA, found < 0 ? declared.length : found];
        return (
          <Select
            key={directory.path}
            label={classes.folder(directory.path)}
            problem={form.problemAt([...path, 'path'])}
            value={entry.class}
            onChange={({ target }) => form.set(path, { path: entry.path, class: target.value })}
          >
            {Object.entries(classes.options).map(([name, label]) => (
              <option key={name} value={name}>
                {label}
              </option>
            ))}
          </Select>
        );
      })}
    </fieldset>
  );
}
