/** Connects a Git repository, or changes the settings of a connected one. */
import { useState } from 'react';
import { saveGitSource, useGitSources } from '../../api/git-sources';
import type { GitSource } from '../../api/resources';
import { t } from '../../texts/texts';
import { Field, TextArea, Tick } from '../../ui/field';
import { Sheet } from '../../ui/sheet';
import { freeName } from '../backups/location';
import { CredentialForm, VERBATIM } from '../sign-in/credential-form';

const texts = t.git.form;
const OPTIONAL = { ...VERBATIM, required: false, autoComplete: 'off' };

/** Turns the last part of a URL into a valid name. */
function nameOf(url: string): string {
  const repository = url.replace(/(\.git)?\/*$/, '').replace(/.*[/:]/, '');
  return (
    repository
      .slice(0, 50)
      .toLowerCase()
      .match(/[a-z0-9]+/g)
      ?.join('-') ?? 'git'
  );
}

export function SourceSheet({ source, onClose }: { source?: GitSource; onClose: () => void }) {
  const spec = source?.spec;
  const [url, setUrl] = useState(spec?.url ?? '');
  const [prune, setPrune] = useState(spec?.prune ?? true);
  const taken = useGitSources().items.map(({ metadata }) => metadata.name);
  const isHttps = url.trim().startsWith('https://');
  const isSsh = /^ssh:\/\/|^[^/]+@/.test(url.trim());
  const send = async (read: (name: string) => string) => {
    const value = (name: string) => read(name).trim();
    const entered = ['username', 'token', 'ca.crt'].filter(value).map((key) => [key, value(key)]);
    const settings = {
      url: value('url'),
      branch: value('branch'),
      path: value('path') || null,
      hostKey: value('hostKey') || null,
      intervalSeconds: Number(value('interval')),
      prune,
    };
    const name = source?.metadata.name ?? freeName(nameOf(settings.url), taken);
    await saveGitSource(name, settings, Object.fromEntries(entered), source);
    onClose();
  };
  return (
    <Sheet isOpen onClose={onClose} title={source?.metadata.name ?? t.git.connect}>
      <CredentialForm send={send} button={source ? t.shell.save : texts.submit}>
        {(problem) => (
          <>
            <Field
              name="url"
              {...VERBATIM}
              label={texts.url}
              hint={isSsh ? texts.sshHint : texts.urlHint}
              problem={problem('spec.url')}
              value={url}
              onChange={({ target }) => setUrl(target.value)}
            />
            <Field
              name="branch"
              {...VERBATIM}
              label={texts.branch}
              problem={problem('spec.branch')}
              defaultValue={spec?.branch ?? 'main'}
            />
            <Field
              name="path"
              {...OPTIONAL}
              label={texts.path}
              hint={texts.pathHint}
              problem={problem('spec.path')}
              defaultValue={spec?.path ?? ''}
            />
            {isHttps && (
              <Field
                name="token"
                type="password"
                autoComplete="new-password"
                label={texts.token}
                hint={spec?.credentials && spec.url === url ? texts.tokenKept : texts.tokenHint}
              />
            )}
            <Tick label={texts.prune} hint={texts.pruneHint} checked={prune} onChange={setPrune} />
            <details className="git-options" open={!!(problem('spec.hostKey') ?? problem('spec.intervalSeconds'))}>
              <summary>{texts.more}</summary>
              <Field
                name="interval"
                label={texts.interval}
                type="number"
                required
                onInvalid={({ currentTarget }) => currentTarget.closest('details')?.setAttribute('open', '')}
                problem={problem('spec.intervalSeconds')}
                defaultValue={spec?.intervalSeconds ?? 300}
              />
              {isHttps && <Field name="username" {...OPTIONAL} label={texts.username} hint={texts.usernameHint} />}
              {isHttps && (
                <TextArea name="ca.crt" {...OPTIONAL} label={texts.certificate} hint={texts.certificateHint} />
              )}
              {isSsh && (
                <Field
                  name="hostKey"
                  {...OPTIONAL}
                  label={texts.hostKey}
                  hint={texts.hostKeyHint}
                  problem={problem('spec.hostKey')}
                  defaultValue={spec?.hostKey ?? ''}
                />
              )}
            </details>
          </>
        )}
      </CredentialForm>
    </Sheet>
  );
}
