import { type ChangeEvent, useId, useState } from 'react';
import { RequestError } from '../../api/errors';
import { type MachineInterface, startNetworkChange } from '../../api/settings';
import { useApprovalStep } from '../../components/approval-step';
import { useAction } from '../../components/use-action';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Choice, Field } from '../../ui/field';
import { Sheet } from '../../ui/sheet';
import { Failure } from '../../ui/states';
import { NextSteps } from './address-link';
import { hostOf } from './values';

const texts = t.settings.network;
const SOURCES = [
  { value: 'fixed', label: texts.fixed },
  { value: 'router', label: texts.fromRouter },
];

export function AddressSheet({ connection, onClose }: { connection: MachineInterface; onClose: () => void }) {
  const form = useId();
  const [source, setSource] = useState('fixed');
  const [values, setValues] = useState({
    address: hostOf(connection.address),
    length: connection.address?.split('/')[1] ?? '24',
    gateway: connection.gateway ?? '',
    nameServers: connection.nameServers.join(', '),
  });
  const approval = useApprovalStep(onClose);
  const { run, error, unavailable, isAsked } = useAction(async (spec: Parameters<typeof startNetworkChange>[0]) =>
    approval.begin({ kind: 'NetworkChange', plural: 'networkchanges', name: await startNetworkChange(spec) }),
  );
  const host = values.address.trim();
  const fixed = {
    address: `${host}/${values.length.trim()}`,
    gateway: values.gateway.trim(),
    nameServers: values.nameServers.split(/[\s,]+/).filter(Boolean),
  };
  const causes = error instanceof RequestError ? error.causes : [];
  const problems = Object.entries(texts.problems).filter(([name]) =>
    causes.some(({ field }) => field === `spec.fixed.${name}`),
  );
  const field = (name: keyof typeof values) => ({
    label: texts.fields[name],
    problem: problems.find(([refused]) => refused === name)?.[1],
    value: values[name],
    autoComplete: 'off',
    onChange: ({ target }: ChangeEvent<HTMLInputElement>) => setValues({ ...values, [name]: target.value }),
  });
  if (approval.step)
    return (
      <Sheet isOpen onClose={onClose} title={texts.change}>
        <div className="settings-form">
          <NextSteps host={source === 'fixed' ? host : undefined} />
          {approval.step}
        </div>
      </Sheet>
    );
  const foot = (
    <>
      <span />
      <Button look="main" type="submit" form={form} unavailable={unavailable || (isAsked && texts.starting)}>
        {texts.start}
      </Button>
    </>
  );
  return (
    <Sheet isOpen {...{ onClose, foot }} title={texts.change}>
      <form
        id={form}
        className="settings-form"
        onSubmit={(event) => {
          event.preventDefault();
          run({ interface: connection.name, fixed: source === 'fixed' ? fixed : undefined });
        }}
      >
        <p className="soft">{texts.advice}</p>
        <Choice label={texts.source} options={SOURCES} value={source} onChange={setSource} />
        {source === 'fixed' && (
          <>
            <Field {...field('address')} hint={texts.addressHint} required />
            <Field {...field('gateway')} required />
            <Field {...field('nameServers')} hint={texts.nameServersHint} />
            <details>
              <summary>{texts.moreFields}</summary>
              <Field {...field('length')} hint={texts.lengthHint} inputMode="numeric" />
            </details>
          </>
        )}
        {source === 'router' ? <NextSteps /> : /^\d+(\.\d+){3}$/.test(host) && <NextSteps host={host} />}
        <p className="sr" role="alert">
          {problems[0]?.[1]}
        </p>
        {error && problems.length === 0 && <Failure title={t.settings.notSaved} error={error} />}
      </form>
    </Sheet>
  );
}
