/** What other devices get when they ask the local network for a name. */

import type { MdnsName } from '../../api/resources';
import { findParam } from '../../texts/server';

/** Problems first. */
const STATES = ['taken', 'unannounced', 'offline', 'pending', 'found'] as const;

export interface Visibility {
  state: (typeof STATES)[number];
  /** Where the name leads: to this machine, or to the device that has taken it. */
  addresses: string[];
}

export function visibilityOf({ status }: Pick<MdnsName, 'status'>): Visibility {
  if (status?.reason === 'NameConflict') {
    const address = findParam(status.messageCoded, 'DeviceWithAddress', 'address');
    return { state: 'taken', addresses: address ? [address] : [] };
  }
  // The addresses in the status may be those from before.
  if (status?.reason === 'BackendUnavailable') return { state: 'unannounced', addresses: [] };
  if (status?.addresses?.length) return { state: 'found', addresses: status.addresses };
  return { state: status?.summary === 'Ready' ? 'offline' : 'pending', addresses: [] };
}

/** The names that get the same answer, together. */
export function groupByVisibility(names: Pick<MdnsName, 'spec' | 'status'>[]): (Visibility & { hosts: string[] })[] {
  const groups = new Map<string, Visibility & { hosts: string[] }>();
  for (const name of [...names].sort((a, b) => a.spec.host.localeCompare(b.spec.host))) {
    const visibility = visibilityOf(name);
    const key = JSON.stringify(visibility);
    groups.set(key, { ...visibility, hosts: [...(groups.get(key)?.hosts ?? []), name.spec.host] });
  }
  return [...groups.values()].sort((a, b) => STATES.indexOf(a.state) - STATES.indexOf(b.state));
}
