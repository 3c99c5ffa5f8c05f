import type { HostObject } from '../../../api/machine';
import { useOverview } from '../../../api/overview';
import type { Resource } from '../../../api/resources';
import { IssueList } from '../../../components/issue-list';
import { useAction } from '../../../components/use-action';
import { t } from '../../../texts/texts';
import { Button } from '../../../ui/button';
import { Select } from '../../../ui/field';
import { Mark } from '../../../ui/mark';
import { Failure } from '../../../ui/states';
import { choose, type Setting, type Value } from './settings';

const texts = t.machine;

export type Stored = Resource<Record<string, Value>, { summary?: string; observedGeneration?: number }>;

const isInEffect = (object?: Stored) =>
  object?.status?.summary === 'Ready' && object.status.observedGeneration === object.metadata.generation;

export function SettingRow({ setting, stored }: { setting: Setting; stored: Stored[] }) {
  const { run, error, unavailable } = useAction((value: Value | undefined) => choose(setting, value));
  const find = ({ kind, name }: HostObject) => stored.find((each) => each.kind === kind && each.metadata.name === name);
  const parts = [setting.object, ...(setting.needs ?? [])];
  const main = find(setting.object);
  const value = main && (setting.field ? main.spec[setting.field] : true);
  // The command line can set other values.
  const values = [...new Set(setting.values.concat(value ?? []))];
  const issues = (useOverview()?.issues ?? []).filter(({ affected }) =>
    affected.some(({ object }) => parts.some(({ kind, name }) => kind === object.kind && name === object.name)),
  );
  return (
    <div className="machine-setting">
      <Select
        label={setting.label}
        hint={unavailable || setting.hint}
        disabled={!!unavailable}
        value={String(value ?? '')}
        onChange={({ target }) => run(values.find((each) => String(each) === target.value))}
      >
        <option value="">{texts.unmanaged}</option>
        {values.map((each) => (
          <option key={String(each)} value={String(each)}>
            {setting.option(each)}
          </option>
        ))}
      </Select>
      <div role="status">
        {main && issues.length === 0 && <State parts={parts.map(find)} onComplete={() => run(value)} />}
      </div>
      {issues.length > 0 && <IssueList issues={issues.filter(({ isMachineWide }) => !isMachineWide)} />}
      {error && <Failure title={texts.changeFailed} error={error} />}
    </div>
  );
}

function State({ parts, onComplete }: { parts: (Stored | undefined)[]; onComplete: () => void }) {
  if (parts.includes(undefined))
    return (
      <Button look="plain" onClick={onComplete}>
        {texts.complete}
      </Button>
    );
  return parts.every(isInEffect) ? (
    <Mark name="ready">{texts.inEffect}</Mark>
  ) : (
    <Mark name="wait">{texts.pending}</Mark>
  );
}
