/** Changes of an app in words. Pure. */

import type { Change, Difference } from '../../api/history';
import { list } from '../../components/issue-words';
import { capitalise, fieldName } from '../../lib/field-name';
import { memory, parseBytes } from '../../lib/format';
import { imagesOf, parseImage } from '../../lib/images';
import { t } from '../../texts/texts';
import { describeFileChange, findFileChange } from './file-changes';

/** Written by the server itself and of no interest. */
const IGNORED = ['spec.preferredSlugs', 'metadata.annotations[hearth.dev/setup-devices]'];

/** Display names by the name of the account. */
export type Names = Map<string, string>;

export function describeChange({ actor, verb, source, differences }: Omit<Change, 'spec'>, names: Names): string {
  const texts = t.details.changes;
  const isBack = source === 'adopt' || verb === 'restore';
  return texts.by(authorName(actor, names), isBack ? texts.broughtBack : actionOf(verb, differences));
}

export function authorName(actor: string, names: Names): string {
  const isHearth = actor.startsWith('controller/') || actor === 'system';
  const account = actor.replace(/ \(token .*\)$/, '');
  const name = names.get(account) ?? account;
  return isHearth ? t.details.changes.hearth : name === account ? capitalise(name) : name;
}

function actionOf(verb: Change['verb'], all: Difference[]): string {
  const texts = t.details.changes;
  if (verb === 'create') return texts.installed;
  if (verb === 'delete') return texts.removed;
  // An override comes with the change that sets it.
  const isOverride = (field: string) => all.length > 1 && /hearth\.dev\/(overrides|formerly-declared)/.test(field);
  const differences = all.filter(({ field }) => !IGNORED.includes(field) && !isOverride(field));
  // A new version often comes with new values.
  const compose = differences.find(({ field }) => field === 'spec.compose');
  if (compose) return composeAction(compose.desired ?? '', compose.observed ?? '');
  const fileChange = findFileChange({ differences });
  if (fileChange) return describeFileChange(fileChange);
  const request = Object.entries(texts.requests).find(([name]) =>
    differences.some(({ field, desired }) => desired && field.includes(name)),
  );
  if (request) return request[1];
  const formerName = differences.find(({ field }) => field.includes('hearth.dev/former-name'))?.desired;
  if (formerName) return texts.renamed(formerName);
  const machine = differences.find(({ field }) => field === 'spec.node')?.desired;
  if (machine) return t.machines.move.changed(machine);
  const [first] = differences;
  if (differences.length === 1 && first?.field === 'spec.access.setup.done') return t.access.setup.changed;
  if (differences.length === 1 && first?.field === 'spec.exposure') return t.exposure.changed;
  if (first && differences.every(({ field }) => field.startsWith('spec.access'))) return t.access.changed;
  if (!first || differences.length > 1) return texts.changedFields(listFields(differences));
  const { field, desired } = first;
  if (field === 'spec.state') return desired === 'Stopped' ? texts.stopped : texts.started;
  if (field.includes('paused-until')) return desired ? texts.paused : texts.resumed;
  if (field.includes('one-off-containers')) return desired ? texts.oneOffStarted : texts.oneOffRemoved;
  if (field.includes('first-steps-done')) return t.home.steps.finished;
  if (field.includes('tile-order')) return t.home.arrange.changed;
  if (field.includes('phone-backup')) return t.photos.backup.changed;
  if (field.includes('app-requests')) return t.home.requests.changed;
  if (field.includes('reconcile-requested')) return texts.checked;
  if (field === 'spec.resources.memoryLimit' && desired) return texts.memory(memory(parseBytes(desired)));
  return texts.changedFields(listFields(differences));
}

/** `“Memory limit” and “CPU limit”`. */
export function listFields(differences: Difference[]): string {
  return list([...new Set(differences.map(({ field }) => t.files.quoted(fieldName(field))))]) || t.happened.setting;
}

/** If only the version of an image changed, it is an update. */
function composeAction(desired: string, observed: string): string {
  const [after, before] = [imagesOf(desired), imagesOf(observed)];
  const changed = after.filter((image, index) => image !== before[index]);
  const [image] = changed;
  const version = image && parseImage(image).tag;
  return changed.length === 1 && version ? t.details.changes.updated(version) : t.details.changes.compose;
}
