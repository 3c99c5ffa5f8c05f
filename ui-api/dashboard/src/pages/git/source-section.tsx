/** One Git source: its state, what needs a decision, its commits and keys, and its controls. */
import { disconnectGitSource, isSyncing, requestSync, setSuspended, shortCommit } from '../../api/git-sources';
import { useOverview } from '../../api/overview';
import type { GitSource } from '../../api/resources';
import { PendingApproval } from '../../components/approval-step';
import { IssueList } from '../../components/issue-list';
import { OverrideList } from '../../components/ownership/override-list';
import { SheetButton } from '../../components/sheet-button';
import { useAction } from '../../components/use-action';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { CopyButton } from '../../ui/copy-button';
import { Fact, Facts } from '../../ui/facts';
import { Mark } from '../../ui/mark';
import { Sentence } from '../../ui/sentence';
import { Sheet } from '../../ui/sheet';
import { Failure } from '../../ui/states';
import { Time } from '../../ui/time';
import { Adoption, Removal } from './decisions';
import { SourceSheet } from './source-sheet';

const texts = t.git;

export function SourceSection({ source }: { source: GitSource }) {
  const { metadata, status } = source;
  const problems = status?.problems ?? [];
  const issues = useOverview()?.issues.filter(({ gitSources }) => gitSources?.includes(metadata.name)) ?? [];
  const appIssues = issues.filter(({ reason }) => reason !== 'GitSuspended');
  return (
    <section className="git-source" aria-label={metadata.name}>
      <h2>{metadata.name}</h2>
      {(appIssues.length === 0 || status?.summary !== 'Ready') && <State source={source} />}
      {appIssues.length > 0 && <IssueList issues={appIssues} />}
      {status?.reason === 'ApprovalRequired' && <PendingApproval object={{ kind: 'GitSource', name: metadata.name }} />}
      {problems.length > 0 && (
        <ul className="git-list" aria-label={texts.problems}>
          {problems.map(({ file, line, message }) => (
            <li key={`${file}:${line}:${message}`}>
              {file && <code>{line ? `${file}:${line}` : file}</code>} <span lang="en">{message}</span>
            </li>
          ))}
        </ul>
      )}
      {problems.length === 0 && !!status?.unmanaged?.length && <Adoption source={source} />}
      {status?.pendingRemoval && <Removal removal={status.pendingRemoval} />}
      <Details source={source} />
      <Controls source={source} />
      <OverrideList gitSource={metadata.name} />
    </section>
  );
}

function State({ source }: { source: GitSource }) {
  const { summary = 'Progressing', reason, message } = source.status ?? {};
  const isBusy = isSyncing(source) || summary === 'Progressing';
  const marks = { Ready: 'ready', Paused: 'paused', Degraded: 'flaw' } as const;
  const mark = isBusy ? 'busy' : (marks[summary as keyof typeof marks] ?? 'need');
  const settled = reason === 'ApprovalRequired' ? texts.awaitsApproval : (message ?? texts.inSync);
  return (
    <p role="status">
      <Mark name={mark}>
        <span>
          <Sentence>{isBusy ? texts.syncing : settled}</Sentence>
        </span>
      </Mark>
    </p>
  );
}

function Details({ source: { spec, status } }: { source: GitSource }) {
  const { appliedCommit, appliedAt, fetchedCommit, publicKey, hostKey, ageRecipient } = status ?? {};
  return (
    <Facts>
      <Fact label={texts.form.url}>{spec.url}</Fact>
      <Fact label={texts.form.branch}>{spec.branch}</Fact>
      {spec.path && <Fact label={texts.form.path}>{spec.path}</Fact>}
      <Fact label={texts.applied} note={appliedAt && <Time at={appliedAt} />}>
        {appliedCommit ? <code>{shortCommit(appliedCommit)}</code> : texts.noCommit}
      </Fact>
      {fetchedCommit && fetchedCommit !== appliedCommit && (
        <Fact label={texts.notApplied}>
          <code>{shortCommit(fetchedCommit)}</code>
        </Fact>
      )}
      {publicKey && <PublicKey label={texts.deployKey} note={texts.deployKeyHint} value={publicKey} />}
      {hostKey && <PublicKey label={texts.form.hostKey} note={texts.pinnedHint} value={hostKey} />}
      {ageRecipient && <PublicKey label={texts.ageKey} note={texts.ageKeyHint} value={ageRecipient} />}
    </Facts>
  );
}

function PublicKey({ label, note, value }: { label: string; note: string; value: string }) {
  return (
    <Fact {...{ label, note }} action={<CopyButton text={value} label={label} />}>
      <code>{value}</code>
    </Fact>
  );
}

function Controls({ source }: { source: GitSource }) {
  const isSuspended = !!source.spec.suspend;
  const action = useAction((send: () => Promise<unknown>) => send());
  const { unavailable } = action;
  return (
    <>
      {action.error && <Failure title={texts.failed} error={action.error} />}
      <div className="acts">
        {!isSuspended && (
          <Button unavailable={unavailable} onClick={() => action.run(() => requestSync(source))}>
            {texts.sync}
          </Button>
        )}
        <Button
          look={isSuspended ? undefined : 'plain'}
          unavailable={unavailable}
          onClick={() => action.run(() => setSuspended(source, !isSuspended))}
        >
          {isSuspended ? texts.resume : texts.suspend}
        </Button>
        <SheetButton look="plain" sheet={(onClose) => <SourceSheet {...{ source, onClose }} />}>
          {t.shell.change}
        </SheetButton>
        <SheetButton look="plain" sheet={(onClose) => <DisconnectSheet {...{ source, onClose }} />}>
          {texts.disconnect}
        </SheetButton>
      </div>
    </>
  );
}

function DisconnectSheet({ source, onClose }: { source: GitSource; onClose: () => void }) {
  const action = useAction(() => disconnectGitSource(source), onClose);
  const button = (
    <Button look="risk" unavailable={action.unavailable} onClick={() => action.run()}>
      {texts.disconnect}
    </Button>
  );
  return (
    <Sheet isOpen onClose={onClose} title={texts.disconnectTitle(source.metadata.name)} foot={button}>
      <p>{texts.disconnectEffect}</p>
      {action.error && <Failure title={texts.failed} error={action.error} />}
    </Sheet>
  );
}
