/** The decisions that only an app that moves in needs. */
import type { FieldProblem } from '../../api/errors';
import type { InstallPlan } from '../../api/plan';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Field, Tick } from '../../ui/field';

const texts = t.add.bring;
const MAX_PORT = 65535;

/** The row of the loss explains this problem. */
export const isLoss = ({ field }: FieldProblem) => field?.startsWith('acceptLoss.');

interface PlanLossesProps {
  losses: NonNullable<InstallPlan['losses']>;
  accepted: string[];
  onChange: (accepted: string[]) => void;
  /** Begins again with this source, which has the other projects too. */
  onTogether?: (source: string) => void;
}

export function PlanLosses({ losses, accepted, onChange, onTogether }: PlanLossesProps) {
  const joint = losses.find(({ jointSource }) => jointSource)?.jointSource;
  return (
    <>
      {losses.map(({ name, sentence }) => (
        <Tick
          key={name}
          label={texts.acceptLoss(name)}
          hint={sentence}
          checked={accepted.includes(name)}
          onChange={(isOn) => onChange(isOn ? [...accepted, name] : accepted.filter((other) => other !== name))}
        />
      ))}
      {joint && onTogether && (
        <p>
          <Button onClick={() => onTogether(joint)}>{texts.together}</Button>
        </p>
      )}
    </>
  );
}

interface PlanMainPortProps {
  /** Absent while the server refuses the chosen port. */
  plan?: InstallPlan;
  chosen?: number | null;
  onChange: (port?: number) => void;
}

export function PlanMainPort({ plan, chosen, onChange }: PlanMainPortProps) {
  const { mainPort, mainService } = plan?.app.spec ?? {};
  return (
    <Field
      label={texts.mainPort}
      hint={plan && (mainPort && mainService ? texts.leadsTo(String(mainPort), mainService) : texts.noMainPort)}
      inputMode="numeric"
      placeholder={mainPort ? String(mainPort) : undefined}
      value={chosen ?? ''}
      onChange={({ target }) => {
        const port = Number(target.value.replace(/\D/g, ''));
        if (port <= MAX_PORT) onChange(port || undefined);
      }}
    />
  );
}
