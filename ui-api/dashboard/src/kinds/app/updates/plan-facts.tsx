/** The rows of the plan of an update, some of which a rollback shares. */
import type { UpdatePlan, VersionPlan } from '../../../api/updates';
import { capitalise } from '../../../lib/field-name';
import { bytes } from '../../../lib/format';
import { t } from '../../../texts/texts';
import { Fact, Facts } from '../../../ui/facts';
import { Tick } from '../../../ui/field';
import { GrantRow } from '../grant-row';
import type { Decisions } from './use-plan';

const texts = t.update.plan;

const pathsOf = (data: VersionPlan['data']) => (data.length > 0 ? texts.folders(data.map(({ path }) => path)) : '');
export const statePaths = ({ data }: VersionPlan) => pathsOf(data.filter((entry) => entry.class === 'State'));

function describeImage({ from, to }: VersionPlan['images'][number]): string {
  if (!from || !to) return to ? texts.added(to) : texts.removed(from ?? '');
  return from === to ? texts.otherBuild(to) : `${from} → ${to}`;
}

const withoutDigest = (reference?: string) => reference?.split('@')[0];

/** The versions of the package, or else the tags of its images. */
export function versionLines({ fromVersion, toVersion, images }: VersionPlan): string[] {
  if (toVersion && toVersion !== fromVersion) return [[fromVersion, toVersion].filter(Boolean).join(' → ')];
  const tagged = images.map((image) => ({ ...image, from: withoutDigest(image.from), to: withoutDigest(image.to) }));
  return [...new Set(tagged.map(describeImage))];
}

export function VersionFact({ plan }: { plan: VersionPlan }) {
  const lines = versionLines(plan);
  const [first, ...rest] = lines;
  if (!first) return null;
  const exact = [...new Set(plan.images.map(describeImage))].filter((line) => !lines.includes(line));
  return (
    <Fact label={texts.version}>
      <b>{first}</b>
      {rest.map((line) => (
        <p key={line}>{line}</p>
      ))}
      {exact.length > 0 && (
        <details className="exact-changes">
          <summary>{texts.downloads}</summary>
          {exact.map((line) => (
            <p key={line}>{line}</p>
          ))}
        </details>
      )}
    </Fact>
  );
}

export function UntouchedFact({ plan }: { plan: VersionPlan }) {
  const paths = pathsOf(plan.data.filter((entry) => entry.class !== 'State'));
  return (
    paths && (
      <Fact label={texts.notCopied} note={texts.notCopiedHint}>
        {capitalise(paths)}
      </Fact>
    )
  );
}

export function Notes({ notes }: { notes: string[] }) {
  return notes.map((note) => (
    <p key={note} className="small soft">
      {note}
    </p>
  ));
}

interface PreparationProps {
  steps: string[];
  isDone: boolean;
  onChange: (isDone: boolean) => void;
}

/** What the package requires the user to do before the update. */
function PreparationFact({ steps, isDone, onChange }: PreparationProps) {
  if (steps.length === 0) return null;
  return (
    <Fact label={texts.preparation}>
      <div className="hazards">
        {steps.map((step) => (
          <b key={step}>{step}</b>
        ))}
        <Tick label={texts.prepared} checked={isDone} onChange={onChange} />
      </div>
    </Fact>
  );
}

/** A link shows its whole URL, because an image's publisher chooses where it leads. */
function ReleaseLinksFact({ links }: { links: string[] }) {
  if (links.length === 0) return null;
  return (
    <Fact label={texts.releaseLinks}>
      {links.map((url) => (
        <p key={url} className="release-link">
          <a href={url} target="_blank" rel="noreferrer">
            {url}
          </a>
        </p>
      ))}
    </Fact>
  );
}

interface UpdateFactsProps {
  plan: UpdatePlan;
  decisions: Decisions;
  onDecide: (change: Partial<Decisions>) => void;
  isPrepared: boolean;
  onPrepared: (isPrepared: boolean) => void;
}

export function UpdateFacts({ plan, decisions, onDecide, isPrepared, onPrepared }: UpdateFactsProps) {
  const { grants, migrate } = decisions;
  const { snapshotBytes, freeBytes, hazards } = plan;
  const copied = snapshotBytes && freeBytes ? texts.space(bytes(snapshotBytes), bytes(freeBytes)) : texts.copied;
  return (
    <Facts>
      <VersionFact plan={plan} />
      <PreparationFact steps={plan.confirmations ?? []} isDone={isPrepared} onChange={onPrepared} />
      {plan.releaseNotes && (
        <Fact label={texts.news}>
          <div className="release-notes">{plan.releaseNotes}</div>
        </Fact>
      )}
      <ReleaseLinksFact links={plan.releaseLinks ?? []} />
      {hazards.length > 0 && (
        <Fact label={texts.database}>
          <div className="hazards">
            {hazards.map(({ service, message }) => (
              <div key={service + message}>{capitalise(message)}</div>
            ))}
            {hazards.every(({ canMigrate }) => canMigrate) && (
              <Tick
                label={texts.migrate}
                hint={texts.migrateHint}
                checked={migrate}
                onChange={(isOn) => onDecide({ migrate: isOn })}
              />
            )}
          </div>
        </Fact>
      )}
      {plan.grants.length > 0 && (
        <Fact label={texts.permissions}>
          {plan.grants.map((grant) => (
            <GrantRow
              key={grant.id + grant.sentence}
              grant={{ ...grant, isGranted: grants[grant.id] ?? false }}
              onGrant={(id, isGranted) => onDecide({ grants: { ...grants, [id]: isGranted } })}
            />
          ))}
        </Fact>
      )}
      <Fact label={texts.data} note={capitalise(statePaths(plan))}>
        {statePaths(plan) ? copied : texts.nothingCopied}
      </Fact>
      <UntouchedFact plan={plan} />
    </Facts>
  );
}
