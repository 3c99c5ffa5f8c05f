import { t } from '../texts/texts';
import { Command } from '../ui/command';

/** An approval that no password in the dashboard can give. */
export function MachineApproval({ machine }: { machine: string }) {
  return (
    <div>
      {t.machines.approveThere(machine)}
      <Command>sudo hearth agent approve</Command>
    </div>
  );
}
