/** The choice of the machine for a new app, with the reason for the proposal. */
import { ANY, MAIN } from '../../api/machines';
import type { InstallPlan, PlanRequest } from '../../api/plan';
import { memory } from '../../lib/format';
import { t } from '../../texts/texts';
import { Select } from '../../ui/field';

const texts = t.machines.plan;

interface PlanMachineProps {
  plan: InstallPlan;
  request: PlanRequest;
  onChange: (machine: string) => void;
}

export const plannedMachine = ({ app }: InstallPlan) => app.spec.node ?? MAIN;

function explain(machines: NonNullable<InstallPlan['machines']>, chosen: string, isProposal: boolean) {
  if (chosen === ANY) return `${texts.anyHint} ${t.machines.replicas.risk}`;
  const [ofMain, ofChosen] = [MAIN, chosen].map((machine) => machines.find(({ name }) => name === machine)?.lacks);
  if (isProposal && chosen !== MAIN && ofMain) return texts.proposed(chosen, MAIN, texts.lacks[ofMain]);
  return ofChosen && texts.lacking(chosen, texts.lacks[ofChosen]);
}

export function PlanMachine({ plan, request, onChange }: PlanMachineProps) {
  const { machines = [] } = plan;
  if (machines.length === 0) return null;
  const chosen = request.node ?? plannedMachine(plan);
  const hint = explain(machines, chosen, !request.node);
  return (
    <Select label={t.machines.machine} hint={hint} value={chosen} onChange={({ target }) => onChange(target.value)}>
      {machines.map(({ name, lacks, memory: capacity }) => {
        const note = lacks ? texts.lacks[lacks] : capacity && texts.free(memory(capacity.freeBytes));
        return (
          <option key={name} value={name}>
            {note ? `${name} (${note})` : name}
          </option>
        );
      })}
      {/* The apps of the Store have data. */}
      {!request.package && <option value={ANY}>{texts.any}</option>}
    </Select>
  );
}
