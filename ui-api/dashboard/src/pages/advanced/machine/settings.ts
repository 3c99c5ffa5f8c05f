/** The settings of the machine, and the objects behind each. */
import { applyHostObject, deleteHostObject, type HostObject } from '../../../api/machine';
import { memory } from '../../../lib/format';
import { t } from '../../../texts/texts';

export type Value = number | boolean;

export interface Setting {
  label: string;
  hint: string;
  option(value: Value): string;
  object: HostObject;
  /** The field of its spec that holds the value. Without one, the value is `true`. */
  field?: string;
  values: Value[];
  needs?: HostObject[];
}

const { updates, lid, journal, watches, trim } = t.machine.settings;

/** It is shown with the other updates. */
export const UNATTENDED_UPGRADES: Setting = {
  ...updates,
  object: { kind: 'HostFile', name: 'security-updates' },
  field: 'intervalDays',
  values: [1, 7],
  needs: [
    { kind: 'HostPackage', name: 'unattended-upgrades' },
    { kind: 'HostUnit', name: 'apt-daily.timer', spec: { enabled: true } },
    { kind: 'HostUnit', name: 'apt-daily-upgrade.timer', spec: { enabled: true } },
  ],
};

export const SETTINGS: Setting[] = [
  { ...lid, object: { kind: 'HostFile', name: 'laptop-lid' }, values: [true] },
  {
    ...journal,
    option: (mebibytes: number) => journal.option(memory(mebibytes * 2 ** 20)),
    object: { kind: 'HostFile', name: 'journal-size' },
    field: 'maxMebibytes',
    values: [256, 1024, 4096],
  },
  {
    ...watches,
    option: (count: number) => watches.option(count.toLocaleString(t.language)),
    object: { kind: 'HostFile', name: 'file-watches' },
    field: 'maxWatches',
    values: [500_000, 2_000_000],
  },
  { ...trim, object: { kind: 'HostUnit', name: 'fstrim.timer' }, field: 'enabled', values: [true, false] },
];

/** The object that shows the choice changes last, so that a choice that failed halfway can be made again. */
export async function choose({ object, field, needs = [] }: Setting, value: Value | undefined): Promise<void> {
  const change = value === undefined ? deleteHostObject : applyHostObject;
  await Promise.all(needs.map(change));
  await change({ ...object, spec: field ? { [field]: value } : {} });
}
