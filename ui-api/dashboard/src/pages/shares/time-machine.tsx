/** Whether Macs may back up to a folder, and how much. */
import { useState } from 'react';
import type { Share } from '../../api/resources';
import { changeShare, setTimeMachine } from '../../api/shares';
import { useAction } from '../../components/use-action';
import { parseBytes } from '../../lib/format';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Field, Tick } from '../../ui/field';
import { Failure } from '../../ui/states';
import type { Entry } from './entries';

const texts = t.shares;
const GIGABYTE = 1e9;

export function TimeMachine({ entry, share }: { entry: Entry; share: Share }) {
  const { run, error } = useAction((isOn: boolean) => setTimeMachine(entry, isOn));
  const { timeMachine, timeMachineSize } = share.spec;
  const saved = timeMachineSize ? String(Math.round(parseBytes(timeMachineSize) / GIGABYTE)) : '';
  return (
    <>
      {error && <Failure title={texts.changeFailed} error={error} />}
      <Tick label={texts.timeMachine} hint={texts.timeMachineHint} checked={!!timeMachine} onChange={run} />
      {timeMachine && <SizeLimit entry={entry} saved={saved} />}
    </>
  );
}

/** `saved` is in gigabytes, and empty without a limit. */
function SizeLimit({ entry, saved }: { entry: Entry; saved: string }) {
  const [edit, setEdit] = useState<{ of: string; text: string }>();
  // A new saved value ends the edit.
  const gigabytes = edit?.of === saved ? edit.text : saved;
  const { run, error } = useAction(() =>
    changeShare(entry, () => ({ timeMachineSize: gigabytes ? `${Number(gigabytes)}G` : null })),
  );
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        run();
      }}
    >
      {error && <Failure title={texts.changeFailed} error={error} />}
      <Field
        type="number"
        min={1}
        label={texts.timeMachineSize}
        hint={texts.timeMachineSizeHint}
        value={gigabytes}
        onChange={({ target }) => setEdit({ of: saved, text: target.value })}
      />
      {gigabytes !== saved && <Button type="submit">{texts.saveTimeMachineSize}</Button>}
    </form>
  );
}
