import { Check } from 'lucide-react';
import { useState } from 'react';
import type { Access } from '../../api/app-access';
import type { Conflict, Grant, InstallPlan } from '../../api/plan';
import type { App } from '../../api/resources';
import { AccessFact, AccessFields } from '../../kinds/app/access';
import { describeEffect } from '../../kinds/app/effects';
import { GrantRow } from '../../kinds/app/grant-row';
import { codeOf } from '../../texts/server';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Fact, Facts } from '../../ui/facts';
import { Field } from '../../ui/field';
import { Mark } from '../../ui/mark';
import { PlanCapacity } from './plan-capacity';

const texts = t.add.plan;

interface PlanFactsProps {
  plan: InstallPlan;
  /** Notes that the sheet shows folded. */
  folded: string[];
  onRename: (name: string) => void;
  onGrant: (id: string, isGranted: boolean) => void;
  onAccess: (access: Access) => void;
}

function Lines({ label, lines }: { label: string; lines: string[] }) {
  if (lines.length === 0) return null;
  return (
    <Fact label={label}>
      {[...new Set(lines)].map((line) => (
        <p key={line}>{line}</p>
      ))}
    </Fact>
  );
}

export function Warnings({ plan: { warnings } }: { plan: InstallPlan }) {
  if (warnings.length === 0) return null;
  return (
    <Fact label={texts.warnings}>
      {[...new Set(warnings)].map((warning) => (
        <div key={warning}>
          <Mark name="flaw">{warning}</Mark>
        </div>
      ))}
    </Fact>
  );
}

export function PlanFacts({ plan, folded, onRename, onGrant, onAccess }: PlanFactsProps) {
  const { spec } = plan.app;
  const kinds = [...new Set(plan.grants.map(kindOf))];
  const shownElsewhere = [...plan.warnings, ...folded];
  return (
    <Facts>
      <Warnings plan={plan} />
      <Address plan={plan} onRename={onRename} />
      <Lines
        label={texts.notes}
        lines={plan.notes.filter((note, at) => !shownElsewhere.includes(note) && !isProposal(plan.notesCoded?.[at]))}
      />
      {hasPages(plan.app) && <Audience app={plan.app} onAccess={onAccess} />}
      {kinds.map((kind) => (
        <Fact key={kind} label={texts.grants[kind] ?? kind}>
          {plan.grants
            .filter((grant) => kindOf(grant) === kind)
            .map((grant) => (
              <GrantRow key={grant.id + grant.sentence} grant={grant} onGrant={onGrant} />
            ))}
        </Fact>
      ))}
      <Fact label={texts.internet}>{spec.permissions?.internet === false ? texts.no : texts.yes}</Fact>
      <PlanCapacity plan={plan} />
      {(plan.effects.length > 0 || plan.effectsUnknown) && (
        <Fact label={texts.effects} note={plan.effectsUnknown && t.details.effects.unknown}>
          {plan.effects.map((effect, at) => (
            <p key={effect}>{describeEffect(effect, plan.effectsCoded?.[at], plan.app.metadata.name)}</p>
          ))}
        </Fact>
      )}
    </Facts>
  );
}

/** The choice of the machine says the same. */
const isProposal = (coded: unknown) => codeOf(coded) === 'RunsOnOtherMachine';

const hasPages = ({ spec }: App) => Boolean(spec.mainPort) || !spec.permissions?.ports;

function Audience({ app, onAccess }: { app: App } & Pick<PlanFactsProps, 'onAccess'>) {
  const [access, setAccess] = useState<Access>();
  const change = (value: Access) => {
    setAccess(value);
    onAccess(value);
  };
  if (access) {
    return (
      <Fact label={t.access.title}>
        <AccessFields app={app} value={access} onChange={change} />
      </Fact>
    );
  }
  const action = (
    <Button look="link" onClick={() => setAccess(app.spec.access ?? { who: 'Everyone' })}>
      {t.shell.change}
      <span className="sr"> {t.access.title}</span>
    </Button>
  );
  return <AccessFact app={app} action={action} />;
}

function kindOf({ id }: Grant): string {
  return id.split(':')[0] ?? id;
}

function solved({ requested, holder }: Conflict) {
  return (
    <span key={requested} className="solved">
      <Check className="i" aria-hidden="true" />
      {texts.taken(requested, holder)}
    </span>
  );
}

function Address({ plan: { app, conflicts }, onRename }: Pick<PlanFactsProps, 'plan' | 'onRename'>) {
  const [name, setName] = useState<string>();
  if (name !== undefined) {
    return (
      <Fact label={texts.address}>
        <form
          className="acts"
          onSubmit={(event) => {
            event.preventDefault();
            onRename(name);
            setName(undefined);
          }}
        >
          <Field
            label={<span className="sr">{texts.name}</span>}
            hint={texts.nameHint}
            pattern="[a-z0-9]([a-z0-9\-]*[a-z0-9])?"
            maxLength={40}
            data-autofocus
            value={name}
            onChange={(event) => setName(event.target.value)}
          />
          <Button type="submit">{t.shell.save}</Button>
        </form>
      </Fact>
    );
  }
  const change = (
    <Button look="link" onClick={() => setName(app.metadata.name)}>
      {t.shell.change}
      <span className="sr"> {texts.address}</span>
    </Button>
  );
  const names = conflicts.filter(({ kind }) => kind !== 'Port');
  return (
    <Fact
      label={hasPages(app) ? texts.address : texts.name}
      action={change}
      note={names.length > 0 && names.map(solved)}
    >
      <b>
        {hasPages(app) && (app.spec.secureContext ? 'https://' : 'http://')}
        {hasPages(app) ? `${app.spec.slug ?? app.metadata.name}.local` : app.metadata.name}
      </b>
    </Fact>
  );
}
