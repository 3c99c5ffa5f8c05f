/** The mail server through which apps send mail. */
import { useState } from 'react';
import { useObjects } from '../../api/live';
import { removeMailServer, saveMailServer, testMailServer } from '../../api/mail';
import type { MailServer } from '../../api/resources';
import { SheetButton } from '../../components/sheet-button';
import { useAction } from '../../components/use-action';
import { displayName } from '../../lib/known-apps';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Field } from '../../ui/field';
import { Sheet } from '../../ui/sheet';
import { Failure, Loading } from '../../ui/states';
import { readServer, serverFields } from '../notifications/mail-fields';
import { CredentialForm, VERBATIM } from '../sign-in/credential-form';

const texts = t.settings.mail;
const words = t.notifications.form;

export function Mail() {
  const { items, isComplete } = useObjects<MailServer>('mailservers');
  const [server] = items;
  return (
    <section className="settings-section">
      <h2>{texts.title}</h2>
      <p className="soft">{texts.lead}</p>
      {!isComplete && <Loading />}
      {server && <Entered key={server.metadata.uid} server={server} />}
      {isComplete && !server && (
        <div className="acts">
          <SheetButton sheet={(onClose) => <ServerSheet onClose={onClose} />}>{texts.enter}</SheetButton>
        </div>
      )}
    </section>
  );
}

function Entered({ server }: { server: MailServer }) {
  const { metadata, spec, status } = server;
  const [testedGeneration, setTestedGeneration] = useState<number>();
  const apps = (status?.apps ?? []).map((app) => app.split('/')).map(([namespace, name = '']) => ({ namespace, name }));
  return (
    <>
      <p>{texts.sends(spec.from, spec.host)}</p>
      {status?.message && <Failure title={status.message} />}
      <p>{apps.length > 0 ? texts.apps : texts.noApps}</p>
      {apps.length > 0 && (
        <ul>
          {apps.map((app) => (
            <li key={`${app.namespace}/${app.name}`}>
              <a href={paths.app(app, 'configuration')}>{displayName(app.name)}</a>
            </li>
          ))}
        </ul>
      )}
      <div className="acts">
        <SheetButton
          sheet={(onClose) => <TestSheet onClose={onClose} onSent={() => setTestedGeneration(metadata.generation)} />}
        >
          {t.notifications.test}
        </SheetButton>
        <SheetButton look="plain" sheet={(onClose) => <ServerSheet stored={spec} onClose={onClose} />}>
          {texts.change}
        </SheetButton>
        <SheetButton look="plain" sheet={(onClose) => <RemovalSheet server={server} onClose={onClose} />}>
          {texts.remove}
        </SheetButton>
      </div>
      <p role="status">{testedGeneration === metadata.generation && t.notifications.tested}</p>
    </>
  );
}

function ServerSheet({ stored, onClose }: { stored?: MailServer['spec']; onClose: () => void }) {
  const send = async (value: (name: string) => string) => {
    const username = value('username').trim() || undefined;
    await saveMailServer({ ...readServer(value), username }, value('password'), stored);
    onClose();
  };
  return (
    <Sheet isOpen onClose={onClose} title={stored ? texts.change : texts.enter}>
      <CredentialForm send={send} button={t.shell.save}>
        {(problem) => (
          <>
            <p className="soft">{texts.advice}</p>
            {serverFields(stored, (field) => problem(`spec.${field}`))}
            <Field
              name="username"
              {...VERBATIM}
              required={false}
              autoComplete="off"
              label={words.username}
              defaultValue={stored?.username ?? undefined}
              problem={problem('spec.username')}
            />
            <Field
              name="password"
              type="password"
              autoComplete="new-password"
              label={words.password}
              hint={stored?.credentials ? words.passwordKept : words.passwordHint}
              problem={problem('spec.credentials') && texts.needsPassword}
            />
            {stored && <p className="small soft">{texts.restarts}</p>}
          </>
        )}
      </CredentialForm>
    </Sheet>
  );
}

function TestSheet({ onClose, onSent }: { onClose: () => void; onSent: () => void }) {
  const send = async (value: (name: string) => string) => {
    await testMailServer({ to: value('to').trim() });
    onSent();
    onClose();
  };
  return (
    <Sheet isOpen onClose={onClose} title={t.notifications.test}>
      <CredentialForm send={send} button={texts.send} busy={t.notifications.testing}>
        {(problem) => <Field name="to" {...VERBATIM} type="email" label={words.to} problem={problem('to')} />}
      </CredentialForm>
    </Sheet>
  );
}

function RemovalSheet({ server, onClose }: { server: MailServer; onClose: () => void }) {
  const { run, error, unavailable, isAsked } = useAction(() => removeMailServer(server), onClose);
  const foot = (
    <Button look="risk" unavailable={unavailable || (isAsked && t.signIn.working)} onClick={() => run()}>
      {t.notifications.remove}
    </Button>
  );
  return (
    <Sheet isOpen {...{ onClose, foot }} title={texts.remove}>
      <p>{texts.removal}</p>
      {error && <Failure title={t.notifications.removeFailed} error={error} />}
    </Sheet>
  );
}
