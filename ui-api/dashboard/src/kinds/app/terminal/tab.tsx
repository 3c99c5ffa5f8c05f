/** A shell in one part of the app. It starts only on request, since each is in the history. */

import { lazy, Suspense, useState } from 'react';
import { checkShell, type ShellTarget } from '../../../api/exec';
import { useRequest } from '../../../components/use-request';
import { t } from '../../../texts/texts';
import { Button } from '../../../ui/button';
import { Tick } from '../../../ui/field';
import { Failure, Loading } from '../../../ui/states';
import { useExistingApp } from '../use-app';
import './terminal.css';

const { terminal: texts } = t.details;
const Screen = lazy(() => import('./screen'));

export default function TerminalTab() {
  const { metadata, spec, status } = useExistingApp().app;
  const namespace = metadata.namespace ?? '';
  const parts = (status?.services ?? []).filter(({ type }) => type !== 'Job');
  const [chosen, setChosen] = useState(spec.mainService);
  const part = parts.find(({ name }) => name === chosen) ?? parts[0];
  const [wantsOneOff, setWantsOneOff] = useState<boolean>();
  const isOneOff = wantsOneOff ?? (spec.state === 'Stopped' || ['Failed', 'Degraded'].includes(part?.summary ?? ''));
  const [end, setEnd] = useState<{ error?: Error }>();
  const open = useRequest({
    mutationFn: async (target: ShellTarget) => checkShell(target).then(() => target),
    onMutate: () => setEnd(undefined),
  });
  const isOpen = open.isSuccess && !end;
  return (
    <>
      <div className="terminal-tools">
        {parts.length > 1 && (
          <select
            className="input"
            aria-label={t.details.logs.part}
            disabled={isOpen}
            value={part?.name}
            onChange={({ target }) => setChosen(target.value)}
          >
            {parts.map(({ name }) => (
              <option key={name} value={name}>
                {name}
              </option>
            ))}
          </select>
        )}
        <Button
          unavailable={!part && texts.noParts}
          onClick={() =>
            isOpen ? open.reset() : part && open.mutate({ namespace, container: part.container, isOneOff })
          }
        >
          {isOpen ? texts.close : texts.open}
        </Button>
        <span className="small soft" role="status">
          {isOpen ? texts.openHint : end ? texts.ended : texts.hint}
        </span>
      </div>
      {!isOpen && <Tick label={texts.oneOff} hint={texts.oneOffHint} checked={isOneOff} onChange={setWantsOneOff} />}
      {open.error && <Failure title={texts.failed} error={open.error} />}
      {end?.error && <Failure title={texts.ended} error={end.error} />}
      {open.isSuccess && (
        <Suspense fallback={<Loading lines={8} />}>
          <Screen key={open.submittedAt} target={open.data} onEnd={(error) => setEnd({ error })} />
        </Suspense>
      )}
    </>
  );
}
