import { useNavigate } from '@tanstack/react-router';
import { type FormEvent, useEffect, useState } from 'react';
import { isStatus, RequestError } from '../../api/errors';
import { DISPLAY_NAME, HOUSEHOLD } from '../../api/resources';
import { createFolder } from '../../api/shares';
import { useApprovalStep } from '../../components/approval-step';
import { useAction } from '../../components/use-action';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Field, Tick } from '../../ui/field';
import { Sheet } from '../../ui/sheet';
import { Failure } from '../../ui/states';
import type { Entry } from './entries';

const texts = t.shares.create;

/** `Zoë’s papers` becomes `zoes-papers`. */
export function networkName(title: string): string {
  const plain = title
    .toLowerCase()
    .normalize('NFKD')
    .replace(/[\p{M}'’]/gu, '');
  return plain.match(/[a-z0-9]+/g)?.join('-') ?? '';
}

/** For a title in another script. Devices need Latin letters for the address. */
export function unusedName(entries: Entry[]): string {
  let number = 1;
  while (entries.some(({ name, folder }) => [name, folder].includes(`folder-${number}`))) number++;
  return `folder-${number}`;
}

export function NewFolderSheet({ entries, onClose }: { entries: Entry[]; onClose: () => void }) {
  const [title, setTitle] = useState('');
  const [path, setPath] = useState<string>();
  const [uid, setUid] = useState<string>();
  const name = networkName(title) || (title.trim() && unusedName(entries));
  const [isDone, setDone] = useState(false);
  const approval = useApprovalStep(() => setDone(true));
  const { run, error, unavailable, isAsked } = useAction(async () => {
    const metadata = { name, annotations: { [DISPLAY_NAME]: title.trim() } };
    setUid((await createFolder(metadata, { path: path?.trim().replace(/(.)\/+$/, '$1') })).metadata.uid);
    if (path === undefined) approval.end();
    else approval.begin({ kind: 'Folder', plural: 'folders', namespace: HOUSEHOLD, name });
  });
  const navigate = useNavigate();
  const created = uid && entries.find(({ source }) => source?.metadata.uid === uid);
  const page = isDone && created && paths.share(created);
  useEffect(() => {
    if (page) void navigate({ to: page });
  }, [page, navigate]);
  const pathProblem =
    error instanceof RequestError ? error.causes.find(({ field }) => field === 'spec.path')?.message : undefined;
  const nameProblem = isStatus(error, 409) ? texts.nameTaken : undefined;
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (name) run();
  };
  if (approval.step)
    return (
      <Sheet isOpen onClose={onClose} title={texts.title}>
        {approval.step}
      </Sheet>
    );
  return (
    <Sheet isOpen onClose={onClose} title={texts.title}>
      <form className="folder-form" onSubmit={submit}>
        {error && !nameProblem && !pathProblem && <Failure title={texts.failed} error={error} />}
        <Field
          label={texts.name}
          hint={texts.nameHint(name)}
          problem={nameProblem}
          required
          maxLength={50}
          data-autofocus
          value={title}
          onChange={({ target }) => setTitle(target.value)}
        />
        <Tick label={texts.adopt} checked={path !== undefined} onChange={(isOn) => setPath(isOn ? '' : undefined)} />
        {path !== undefined && (
          <Field
            label={texts.path}
            hint={texts.pathHint}
            problem={pathProblem}
            required
            autoCapitalize="none"
            value={path}
            onChange={({ target }) => setPath(target.value)}
          />
        )}
        <div className="acts">
          <Button look="main" type="submit" unavailable={unavailable || (isAsked && t.shell.asked(texts.action))}>
            {texts.action}
          </Button>
        </div>
      </form>
    </Sheet>
  );
}
