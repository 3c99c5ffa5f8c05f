import type { FormEvent } from 'react';
import { RequestError } from '../../api/errors';
import type { App } from '../../api/resources';
import { isMember } from '../../api/role';
import { useAction } from '../../components/use-action';
import { capitalise } from '../../lib/field-name';
import { parseHostNames } from '../../lib/host-names';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Field, Select } from '../../ui/field';
import { Sheet } from '../../ui/sheet';
import { Failure } from '../../ui/states';
import { replaceSpec } from './actions';
import './page-sheet.css';

const texts = t.appPages;
const VERBATIM = { autoCapitalize: 'none', autoCorrect: 'off', spellCheck: false };

export type AppPage = NonNullable<App['spec']['pages']>[number];

function readPage(form: HTMLFormElement, stored?: AppPage): AppPage {
  const data = new FormData(form);
  const value = (name: string) => String(data.get(name) ?? '').trim();
  return {
    ...stored,
    name: stored?.name ?? value('name').toLowerCase(),
    service: value('service'),
    port: Number(value('port')),
    ...(data.has('hostNames') && { hostNames: parseHostNames(value('hostNames')) }),
  };
}

/** Adds a further page to an app, or changes or removes one. */
export function PageSheet({ app, stored, onClose }: { app: App; stored?: AppPage; onClose: () => void }) {
  const pages = app.spec.pages ?? [];
  const save = useAction(
    (pages: AppPage[]) => replaceSpec(app, { ...app.spec, pages: pages.length > 0 ? pages : undefined }),
    onClose,
  );
  const unavailable = save.unavailable || (save.isAsked && t.configuration.wait);
  const running = (app.status?.services ?? []).filter(({ type }) => type === 'Service').map(({ name }) => name);
  const services = [...new Set([...running, ...(stored ? [stored.service] : [])])];
  const index = stored ? pages.findIndex(({ name }) => name === stored.name) : pages.length;
  const causes = save.error instanceof RequestError ? save.error.causes : [];
  const problem = (name: string) => {
    const message = causes.find(({ field }) => field.startsWith(`spec.pages[${index}].${name}`))?.message;
    return message && `${capitalise(message)}.`;
  };
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const page = readPage(event.currentTarget, stored);
    if (!unavailable) save.run([...pages.slice(0, index), page, ...pages.slice(index + 1)]);
  };
  return (
    <Sheet isOpen onClose={onClose} title={stored ? texts.named(stored.name) : texts.add} subtitle={texts.lead}>
      <form className="page-form" onSubmit={submit}>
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
        <Select
          name="service"
          label={texts.service}
          hint={texts.serviceHint}
          defaultValue={stored?.service}
          problem={problem('service')}
        >
          {services.map((name) => (
            <option key={name}>{name}</option>
          ))}
        </Select>
        <Field
          required
          type="number"
          min={1}
          max={65535}
          name="port"
          label={texts.port}
          hint={texts.portHint}
          defaultValue={stored?.port}
          problem={problem('port')}
        />
        {!isMember() && (
          <Field
            {...VERBATIM}
            name="hostNames"
            label={texts.hostNames}
            hint={texts.hostNamesHint}
            defaultValue={stored?.hostNames?.join(', ')}
            problem={problem('hostNames')}
          />
        )}
        {save.error && !['name', 'service', 'port', 'hostNames'].some(problem) && (
          <Failure title={t.app.menu.failed} error={save.error} />
        )}
        <div className="acts">
          <Button type="submit" look="main" unavailable={unavailable}>
            {texts.save}
          </Button>
          {stored && (
            <Button
              look="risk"
              unavailable={unavailable}
              onClick={() => save.run(pages.filter(({ name }) => name !== stored.name))}
            >
              {texts.remove(stored.name)}
            </Button>
          )}
        </div>
      </form>
    </Sheet>
  );
}
