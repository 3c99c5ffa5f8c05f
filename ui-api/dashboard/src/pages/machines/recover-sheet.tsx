/** Shows the last backup of everything on a lost machine, and restores it on another one. */

import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { MAIN, recoverMachine, useDestinations } from '../../api/machines';
import { useConnectionReason } from '../../components/use-action';
import { useRequest } from '../../components/use-request';
import { capitalise } from '../../lib/field-name';
import { dayAndTime } from '../../lib/format';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Fact, Facts } from '../../ui/facts';
import { Select } from '../../ui/field';
import { Mark } from '../../ui/mark';
import { Sentence } from '../../ui/sentence';
import { Sheet } from '../../ui/sheet';
import { Failure, Loading } from '../../ui/states';
import { makerOf, sourceNotes } from '../backups/source';
import { useItems } from '../backups/use-items';

const texts = t.machines.recover;

export function RecoverSheet({ name, onClose }: { name: string; onClose: () => void }) {
  const [to, setTo] = useState(MAIN);
  const destinations = useDestinations(name);
  const { nameOf } = useItems();
  const offline = useConnectionReason();
  const plan = useQuery({
    queryKey: ['machine-recovery', name, to],
    queryFn: () => recoverMachine(name, { to, dryRun: true }),
    retry: false,
    gcTime: 0,
  });
  const start = useRequest({
    mutationFn: () => {
      const snapshots = plan.data?.items.flatMap(({ snapshot }) => snapshot ?? []);
      return recoverMachine(name, { to, dryRun: false, snapshots });
    },
    // The sheet stays to say what is left out.
    onSuccess: ({ items }) => items.every(({ problem }) => !problem) && onClose(),
  });
  const { items = [], warnings = [] } = start.data ?? plan.data ?? {};
  const error = start.error ?? plan.error;
  const isPossible = items.some(({ problem, restore }) => !problem && !restore);
  const obstacle = plan.isPending || start.isPending ? t.signIn.working : !isPossible && texts.nothing;
  const foot = (
    <>
      <Button look="plain" onClick={onClose}>
        {start.data ? t.shell.close : texts.wait}
      </Button>
      <Button look="main" unavailable={offline || obstacle} onClick={() => start.mutate()}>
        {texts.confirm(to)}
      </Button>
    </>
  );
  const choose = (machine: string) => {
    setTo(machine);
    start.reset();
  };
  return (
    <Sheet isOpen {...{ onClose, foot }} title={texts.question(name)} subtitle={texts.effect(name)}>
      <Select label={t.machines.move.to} value={to} onChange={({ target }) => choose(target.value)}>
        {destinations.map((machine) => (
          <option key={machine}>{machine}</option>
        ))}
      </Select>
      {plan.isPending && <Loading />}
      {error && <Failure title={t.settings.power.failed} error={error} />}
      {plan.data && items.length === 0 && <p>{texts.nothing}</p>}
      {warnings.map((warning) => (
        <Mark key={warning} name="flaw">
          <Sentence>{capitalise(warning)}</Sentence>
        </Mark>
      ))}
      <Facts>
        {items.map(({ item, time, problem, restore, source }) => (
          <Fact
            key={item}
            label={nameOf(item)}
            note={problem ? capitalise(problem) : restore ? t.app.marks.busy : source && makerOf(source)}
          >
            {problem ? <Mark name="flaw">{texts.stays}</Mark> : time && texts.from(dayAndTime(new Date(time)))}
          </Fact>
        ))}
      </Facts>
      {items
        .flatMap((item) => sourceNotes([item], nameOf))
        .map((line) => (
          <p key={line}>{line}</p>
        ))}
    </Sheet>
  );
}
