import type { MachineUpdates } from '../../../api/machine-updates';
import { useNow } from '../../../lib/clock';
import { calendarDate } from '../../../lib/format';
import { t } from '../../../texts/texts';
import { Mark } from '../../../ui/mark';

const texts = t.machineUpdates.support;

/** Shows how long the operating system gets security updates. */
export function Support({ system }: { system: MachineUpdates['operatingSystem'] }) {
  const now = useNow();
  if (!system) return null;
  const { name, supportedUntil } = system;
  const end = Date.parse(`${supportedUntil}T23:59:59Z`);
  if (!supportedUntil || Number.isNaN(end)) return <p className="soft">{texts.unknown(name)}</p>;
  const date = calendarDate(supportedUntil);
  if (now.getTime() > end) return <Mark name="need">{texts.ended(name, date)}</Mark>;
  return <p className="soft">{texts.until(name, date)}</p>;
}
