/** Says what a restore replaces and what stays, and starts it. */

import { useQuery } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { type FormEvent, useState } from 'react';
import { itemOf, type SavedBackup, startRestore } from '../../api/backup-targets';
import { RequestError } from '../../api/errors';
import { useObjects } from '../../api/live';
import { usePackageOf } from '../../api/packages';
import type { App, BackupTarget, Restore } from '../../api/resources';
import { loadChoice } from '../../api/restores';
import { useApprovalStep } from '../../components/approval-step';
import { DiscardDatabase } from '../../components/discard-database';
import { list } from '../../components/issue-words';
import { useAction } from '../../components/use-action';
import { capitalise } from '../../lib/field-name';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Choice, Field, Tick } from '../../ui/field';
import { Mark } from '../../ui/mark';
import { Sheet } from '../../ui/sheet';
import { Failure } from '../../ui/states';
import { VERBATIM } from '../sign-in/credential-form';
import { freeName } from './location';
import { RestoreSpace } from './restore-space';
import { describeSource, flawsOf, sourceNotes } from './source';
import { restoreSubject } from './status';
import { useItems } from './use-items';

const texts = t.backups.restore;
const APP_WAYS = ['inPlace', 'beside', 'test'] as const;
type Way = keyof typeof texts.consequences;

interface RestoreSheetProps {
  target: BackupTarget;
  backup: SavedBackup;
  item: string;
  /** Only these paths of the item. */
  files?: string[];
  onClose: () => void;
}

function firstWay(item: string, files?: string[]): Way {
  if (files) return 'files';
  return item === 'home' ? 'home' : item.startsWith('app/') ? 'inPlace' : 'folder';
}

function PackageNotes({ app }: { app: App }) {
  return usePackageOf(app)?.spec.restoreNotes?.map((note) => <li key={note}>{note}</li>);
}

export function RestoreSheet({ target, backup, item, files, onClose }: RestoreSheetProps) {
  const { items, nameOf } = useItems();
  const [way, setWay] = useState(firstWay(item, files));
  const [copyName, setCopyName] = useState(freeName(`${item}-copy`, items).split('/').at(-1) ?? '');
  const [replaces, setReplaces] = useState(false);
  const [discards, setDiscards] = useState(false);
  const app = useObjects<App>('apps').items.find(({ metadata }) => itemOf('app', metadata) === item);
  const writesFiles = way === 'inPlace' || way === 'files' || way === 'folder';
  const saved = backup.items.filter((saved) => saved.item === item);
  // The items of a whole home may come from several backups.
  const choice = useQuery({
    queryKey: ['restore-choice', target.metadata.uid, backup.installation, backup.name],
    queryFn: () => loadChoice(target, item, backup),
    enabled: way === 'home',
    retry: false,
    refetchOnWindowFocus: false,
    gcTime: 0,
  });
  const chosen = way === 'home' ? choice.data?.items : undefined;
  const spec: Restore['spec'] = {
    target: target.metadata.name,
    backup: backup.name,
    snapshots: (chosen ?? saved).map(({ snapshot }) => snapshot),
    item,
    paths: files,
    as: way === 'beside' ? copyName.trim() : undefined,
    test: way === 'test' || undefined,
    discardDatabase: (way === 'inPlace' && discards) || undefined,
    changedFiles: writesFiles && replaces ? 'Replace' : 'Keep',
  };
  const isChoosing = way === 'home' && !chosen;
  const navigate = useNavigate();
  const approval = useApprovalStep(() => void navigate({ to: paths.backups }));
  const { run, error, unavailable, isAsked } = useAction(async () => {
    const { metadata } = await startRestore(spec);
    if (way === 'home') approval.begin({ kind: 'Restore', plural: 'restores', name: metadata.name });
    else approval.end();
  });
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (!isAsked && !isChoosing) run();
  };
  const subject = restoreSubject({ ...spec, as: undefined }, nameOf);
  const action = texts.actions[way] ?? texts.action(subject);
  const nameProblem = error instanceof RequestError && error.causes.find(({ field }) => field === 'spec.as')?.message;
  const isRisky = way === 'inPlace' || spec.changedFiles === 'Replace';
  if (approval.step)
    return (
      <Sheet isOpen onClose={approval.end} title={texts.title(subject)}>
        {approval.step}
      </Sheet>
    );
  return (
    <Sheet isOpen onClose={onClose} title={texts.title(subject)} subtitle={describeSource(backup)}>
      <form className="backup-form" onSubmit={submit}>
        {firstWay(item, files) === 'inPlace' && (
          <Choice<Way>
            label={texts.how}
            options={APP_WAYS.map((value) => ({ value, label: texts.ways[value] }))}
            value={way}
            onChange={setWay}
          />
        )}
        {files && <b>{list(files)}</b>}
        {flawsOf(saved).map((flaw) => (
          <Mark key={flaw} name={flaw === 'isHeld' ? 'need' : 'flaw'}>
            {t.restores.flaws[flaw]}
          </Mark>
        ))}
        <ul className="effects">
          {[...texts.consequences[way], ...(chosen ?? []).flatMap((it) => sourceNotes([it], nameOf))].map(
            (sentence) => (
              <li key={sentence}>{sentence}</li>
            ),
          )}
          {way === 'inPlace' && app && <PackageNotes app={app} />}
        </ul>
        {way === 'beside' && (
          <Field
            {...VERBATIM}
            label={texts.copyName}
            hint={texts.copyNameHint}
            problem={nameProblem ? capitalise(nameProblem) : undefined}
            value={copyName}
            onChange={({ target }) => setCopyName(target.value)}
          />
        )}
        {writesFiles && (
          <Tick
            label={texts.replace}
            hint={replaces ? texts.replaceHint : texts.keepHint}
            checked={replaces}
            onChange={setReplaces}
          />
        )}
        {way === 'inPlace' && <DiscardDatabase app={app} checked={discards} onChange={setDiscards} />}
        {!isChoosing && <RestoreSpace spec={spec} />}
        {error && !nameProblem && <Failure title={t.backups.failed} error={error} />}
        {choice.error && (
          <Failure title={t.backups.failed} error={choice.error} onRetry={() => void choice.refetch()} />
        )}
        <div className="acts">
          <Button
            type="submit"
            look={isRisky ? 'risk' : 'main'}
            unavailable={unavailable || (isChoosing && t.signIn.working) || (isAsked && t.shell.asked(action))}
          >
            {action}
          </Button>
          <Button look="plain" onClick={onClose}>
            {t.shell.keepIt}
          </Button>
        </div>
      </form>
    </Sheet>
  );
}
