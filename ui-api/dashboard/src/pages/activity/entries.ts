/** Changes, events and problems as the sentences of Activity. Pure. */
import type { Difference, HomeChange } from '../../api/history';
import type { Problem } from '../../api/problems';
import { type App, type Event, HOUSEHOLD } from '../../api/resources';
import { list } from '../../components/issue-words';
import { authorName, describeChange, listFields, type Names } from '../../kinds/app/changes';
import { describeEvent, isNotable } from '../../kinds/app/events';
import { appName } from '../../kinds/app/status';
import { capitalise } from '../../lib/field-name';
import { duration } from '../../lib/format';
import { objectName } from '../../lib/object-name';
import { canVisit, paths } from '../../paths';
import { t } from '../../texts/texts';

const texts = t.happened;

export type Filter = 'everything' | 'users' | 'problems';

export interface Entry {
  key: string;
  at: string;
  sentence: string;
  href?: string;
  /** A second, smaller line. */
  note?: string;
  filter: Filter;
  /** Whether it tells that something went wrong. */
  isBad?: boolean;
  differences?: Difference[];
}

type Reference = HomeChange['object'];

/** Tasks that are removed when they are done. Only their start is news. */
const TASKS = ['Backup', 'Restore', 'Erasure', 'DiskCheck', 'Move', 'Import', 'NetworkChange'];
/** The end of a generated name: a UUID, or a hash. */
const GENERATED = /-(?:[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|(?=[a-f]*\d)[\da-f]{5,})$/;

/** Hearth's own setup is no news, nor is what it stores beside a user or a machine. */
export const isByUser = ({ actor, verb, object }: HomeChange) =>
  actor !== 'hearth' &&
  actor !== 'system' &&
  !(object.kind === 'Namespace' && verb !== 'update') &&
  !(object.kind === 'Secret' && object.namespace === 'system') &&
  !(TASKS.includes(object.kind) && verb === 'delete');

const findApp = ({ namespace, name }: Omit<Reference, 'kind'>, apps: App[]) =>
  apps.find(({ metadata }) => metadata.namespace === namespace && metadata.name === name);

/** Where `Names` has the display name of an object. A Share has the name of its Folder. */
export const nameKey = ({ kind, namespace, name }: Reference) =>
  [kind === 'Share' ? 'Folder' : kind, namespace, name].join('/');

function nameOf(object: Reference, apps: App[], names: Names): string {
  const { kind, name } = object;
  if (kind === 'App') return appName(findApp(object, apps) ?? { metadata: { name } });
  const given = names.get(kind === 'User' || kind === 'Namespace' ? name : nameKey(object));
  return objectName(kind, kind === 'Shortcut' ? name.replace(GENERATED, '') : name, given);
}

/** The file of a share link, or the item of a restore. Only the entry that creates either has the whole spec. */
export function subjectOf({ object, differences }: HomeChange, apps: App[], names: Names): string | undefined {
  const read = (name: string) => differences.find(({ field }) => field === `spec.${name}`)?.desired ?? '';
  if (object.kind === 'ShareLink') {
    const share = read('share') && nameOf({ ...object, kind: 'Share', name: read('share') }, apps, names);
    return read('path').split('/').at(-1) || share || undefined;
  }
  if (object.kind !== 'Restore') return undefined;
  const [kind, ...rest] = read('item').split('/');
  const [name, namespace = HOUSEHOLD] = rest.toReversed();
  return name && thingOf({ kind: kind === 'app' ? 'App' : 'Folder', namespace, name }, apps, names);
}

/** What was changed, as a part of a sentence. */
function thingOf(object: Reference, apps: App[], names: Names): string {
  const [, owner] = object.name.match(/^(.+)-secrets$/) ?? [];
  if (object.kind === 'Secret' && owner)
    return texts.passwordsOf(nameOf({ ...object, kind: 'App', name: owner }, apps, names));
  const name = nameOf(object, apps, names);
  if (object.kind === 'App') return name;
  const kind = t.details.status.kinds[object.kind];
  return texts.named[object.kind]?.(name) ?? texts.unnamed[object.kind] ?? (kind ? `${name} (${kind})` : name);
}

function sentenceOf(change: HomeChange, apps: App[], names: Names): string {
  const { object, verb, source } = change;
  const [user, name] = [authorName(change.actor, names), nameOf(object, apps, names)];
  const isBack = source === 'adopt' || verb === 'restore';
  if (verb === 'update' && object.kind === 'User' && user === name) return describeChange(change, names);
  if (verb === 'update' && ['App', 'User'].includes(object.kind))
    return texts.about(name, describeChange(change, names));
  const subject = subjectOf(change, apps, names) ?? names.get(nameKey(object));
  if (object.kind === 'Restore' && verb === 'create' && subject) return texts.startedRestoring(user, subject);
  const started = verb === 'create' && !isBack && texts.started[object.kind];
  if (started) return started(user, name);
  const thing = object.kind === 'ShareLink' && subject ? texts.linkTo(subject) : thingOf(object, apps, names);
  const fields = verb === 'update' && !isBack && object.kind !== 'Secret' ? change.differences : [];
  const ejection = fields.find(({ field }) => field === 'spec.ejected');
  if (ejection) return (ejection.desired === 'true' ? texts.ejected : texts.remounted)(user, thing);
  if (fields.length > 0) return texts.changedFields(user, listFields(fields), thing);
  const action = isBack
    ? texts.broughtBack
    : verb === 'create'
      ? texts.added
      : verb === 'delete'
        ? texts.removed
        : texts.changed;
  return action(user, thing);
}

export function entryOfChange(change: HomeChange, apps: App[], names: Names): Entry {
  const { object, actor, verb } = change;
  const entry = { key: change.resourceVersion, at: change.at, filter: 'users' } as const;
  if (object.kind === 'Token' && /^browser-[\da-f]{10}$/.test(object.name) && verb !== 'update') {
    const { signedIn, signedOut } = t.pages.activity;
    return { ...entry, sentence: (verb === 'delete' ? signedOut : signedIn)(authorName(actor, names)) };
  }
  return {
    ...entry,
    sentence: sentenceOf(change, apps, names),
    href: object.kind === 'App' && findApp(object, apps) ? paths.app(object, 'changes') : undefined,
    // Those of a Secret are hashes, and the annotations of a User are JSON.
    differences:
      verb === 'update' && object.kind !== 'Secret'
        ? change.differences.filter(({ field }) => !/tile-order|app-requests|phone-backup/.test(field))
        : undefined,
  };
}

/** Its end, if it has one, and its beginning. */
export function entriesOfProblem(problem: Problem, apps: App[], names: Names): Entry[] {
  const { name, since, resolvedAt } = problem;
  const title = capitalise(problem.title);
  const known = problem.affects.filter(({ kind }) => ['App', 'Folder', 'Share', 'User'].includes(kind));
  const affected = [...new Set(known.map((object) => nameOf(object, apps, names)))];
  const isNamed = affected.every((one) => title.toLowerCase().includes(one.toLowerCase()));
  const beginning: Entry = {
    key: `${name} ${since}`,
    at: since,
    sentence: title,
    href: !resolvedAt && canVisit(paths.health) ? paths.health : undefined,
    note: [!isNamed && texts.affected(list(affected)), !resolvedAt && texts.lasts].filter(Boolean).join(' '),
    filter: 'problems',
    isBad: true,
  };
  if (!resolvedAt) return [beginning];
  const sentence = texts.solved(duration(Date.parse(resolvedAt) - Date.parse(since)), title);
  return [{ key: `${beginning.key} end`, at: resolvedAt, sentence, filter: 'problems' }, beginning];
}

/** None for events that tell a user nothing, or only quote a backend. If its error lasts, that is a problem. */
export function entriesOfEvent(event: Event, apps: App[]): Entry[] {
  if (!isNotable(event)) return [];
  const { kind, namespace, name } = event.involvedObject;
  const isBad = event.type === 'Warning';
  const hasOwnWords = kind === 'Container' && event.reason in t.details.events;
  if (isBad && !hasOwnWords && hasDetail((event as { messageCoded?: unknown }).messageCoded)) return [];
  // `photos-old-web` belongs to `photos-old`, not to `photos`.
  const [app] = apps
    .filter(({ metadata }) => metadata.namespace === namespace && `${name}-`.startsWith(`${metadata.name}-`))
    .sort((a, b) => b.metadata.name.length - a.metadata.name.length);
  const text = app && describeEvent(event, app.metadata.name);
  if (!text) return [];
  return [
    {
      key: event.metadata.uid ?? event.metadata.name,
      at: event.lastTimestamp,
      sentence: texts.about(appName(app), text),
      href: paths.app(app.metadata, 'status'),
      filter: isBad ? 'problems' : 'everything',
      isBad,
    },
  ];
}

/** Whether a coded text contains what a backend has reported. */
const hasDetail = (coded: unknown): boolean =>
  typeof coded === 'object' && coded !== null && ('detail' in coded || Object.values(coded).some(hasDetail));
