import { useState } from 'react';
import { HOUSEHOLD } from '../../api/resources';
import { addShortcut, changeShortcut, removeShortcut, type Shortcut } from '../../api/shortcuts';
import { useAction } from '../../components/use-action';
import { AccessFields } from '../../kinds/app/access';
import { accountName } from '../../lib/account-name';
import { parseHostNames } from '../../lib/host-names';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Field, Tick } from '../../ui/field';
import { Sheet } from '../../ui/sheet';
import { Failure } from '../../ui/states';
import { CredentialForm, VERBATIM } from '../sign-in/credential-form';

const texts = t.shortcuts;

interface ShortcutSheetProps {
  stored?: Shortcut;
  /** A new one gets none of their names. */
  others?: Shortcut[];
  onClose: () => void;
}

function freeName(displayName: string, others: Shortcut[]): string {
  const first = accountName(displayName) || 'shortcut';
  let name = first;
  for (let number = 2; others.some(({ metadata }) => metadata.name === name); number++) name = `${first}-${number}`;
  return name;
}

/** Adds a shortcut, or changes or removes one. */
export function ShortcutSheet({ stored, others = [], onClose }: ShortcutSheetProps) {
  const [isServed, setServed] = useState(Boolean(stored?.spec.slug));
  const [access, setAccess] = useState(stored?.spec.access ?? undefined);
  const name = stored && (stored.spec.displayName ?? stored.metadata.name);
  const send = async (value: (name: string) => string) => {
    const [displayName, url] = [value('displayName').trim(), value('url').trim()];
    const served = { slug: value('slug').trim().toLowerCase(), hostNames: parseHostNames(value('hostNames')) };
    const spec = { displayName, url, access, ...(isServed && served) };
    await (stored ? changeShortcut(stored, spec) : addShortcut(freeName(displayName, others), spec));
    onClose();
  };
  const owner = { metadata: stored?.metadata ?? { name: '', namespace: HOUSEHOLD }, spec: {} };
  return (
    <Sheet isOpen onClose={onClose} title={name ?? texts.add}>
      <CredentialForm button={texts.save} send={send}>
        {(problem) => (
          <>
            <Field
              required
              name="displayName"
              maxLength={60}
              label={texts.name}
              defaultValue={name}
              problem={problem('spec.displayName')}
            />
            <Field
              {...VERBATIM}
              name="url"
              inputMode="url"
              label={texts.url}
              hint={texts.urlHint}
              defaultValue={stored?.spec.url}
              problem={problem('spec.url')}
            />
            <Tick label={texts.serve} hint={texts.serveHint} checked={isServed} onChange={setServed} />
            {isServed && (
              <>
                <Field
                  {...VERBATIM}
                  name="slug"
                  label={texts.slug}
                  hint={texts.slugHint}
                  defaultValue={stored?.spec.slug ?? ''}
                  problem={problem('spec.slug')}
                />
                <Field
                  {...VERBATIM}
                  required={false}
                  name="hostNames"
                  label={t.appPages.hostNames}
                  hint={t.appPages.hostNamesHint}
                  defaultValue={stored?.spec.hostNames?.join(', ')}
                  problem={problem('spec.hostNames')}
                />
              </>
            )}
            <p className="small soft">{texts.access}</p>
            <AccessFields app={owner} value={access} problem={problem('spec.access')} onChange={setAccess} />
          </>
        )}
      </CredentialForm>
      {stored && name && <RemoveButton stored={stored} name={name} onDone={onClose} />}
    </Sheet>
  );
}

function RemoveButton({ stored, name, onDone }: { stored: Shortcut; name: string; onDone: () => void }) {
  const remove = useAction(() => removeShortcut(stored), onDone);
  const unavailable = remove.unavailable || (remove.isAsked && t.configuration.wait);
  return (
    <>
      {remove.error && <Failure title={t.app.menu.failed} error={remove.error} />}
      <div className="acts">
        <Button look="risk" unavailable={unavailable} onClick={() => remove.run()}>
          {texts.remove(name)}
        </Button>
      </div>
    </>
  );
}
