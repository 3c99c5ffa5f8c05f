import { useObjects } from '../../../api/live';
import { SettingRow, type Stored } from '../../advanced/machine/setting-row';
import { UNATTENDED_UPGRADES } from '../../advanced/machine/settings';
import '../../advanced/upkeep.css';

/**
 * Leaves security updates to Debian's unattended-upgrades. It is offered only where Hearth cannot install them, and is
 * otherwise shown only while it is switched on, so that a home has one control for them.
 */
export function BySystem({ isOffered }: { isOffered: boolean }) {
  const kinds = [useObjects<Stored>('hostfiles'), useObjects<Stored>('hostunits'), useObjects<Stored>('hostpackages')];
  if (!kinds.every(({ isComplete, denial }) => isComplete && !denial)) return null;
  const stored = kinds.flatMap(({ items }) => items);
  const { object } = UNATTENDED_UPGRADES;
  const isOn = stored.some(({ kind, metadata }) => kind === object.kind && metadata.name === object.name);
  return (isOn || isOffered) && <SettingRow setting={UNATTENDED_UPGRADES} stored={stored} />;
}
