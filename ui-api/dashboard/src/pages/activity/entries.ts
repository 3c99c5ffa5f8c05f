/** Changes and events as the rows of Activity. Pure. */
import type { Difference, HomeChange } from '../../api/history';
import type { App, Event } from '../../api/resources';
import { authorName, describeChange, type Names } from '../../kinds/app/changes';
import { describeEvent, isNotable } from '../../kinds/app/events';
import { appName } from '../../kinds/app/status';
import { sentenceCase } from '../../lib/format';
import { displayName } from '../../lib/known-apps';
import { paths } from '../../paths';
import { t } from '../../texts/texts';

const texts = t.pages.activity;

export type Filter = 'everything' | 'people' | 'problems';

export interface Entry {
  key: string;
  at: string;
  subject: string;
  href?: string;
  text: string;
  filter: Filter;
  differences?: Difference[];
}

/** Hearth's own setup, such as its proxy and the standard folders, is no news. */
export const isByPerson = ({ actor }: HomeChange) => actor !== 'hearth' && actor !== 'system';

/** People know a part of an app only by that app, and a person by their own name. */
function subjectOf({ kind, namespace, name }: HomeChange['object'], apps: App[], names: Names): string {
  const label = t.details.status.kinds[kind] ?? texts.kinds[kind] ?? sentenceCase(kind);
  const ofApp = (name: string) =>
    appName(
      apps.find(({ metadata }) => metadata.namespace === namespace && metadata.name === name) ?? { metadata: { name } },
    );
  const [, owner] = name.match(/^(.+)-secrets$/) ?? [];
  if (kind === 'Secret' && owner) return texts.passwordsOf(ofApp(owner));
  if (kind === 'User' || kind === 'Namespace') return names.get(name) ?? displayName(name);
  if (kind === 'Image' || kind === 'Revision' || kind === 'Snapshot') {
    const app = apps.find(({ metadata }) => `-${name}`.includes(`-${metadata.name}-`));
    return app ? texts.object(label, appName(app)) : label;
  }
  return texts.object(label, displayName(name.replace(/-[\da-f]{6,}$/, '')));
}

export function entryOfChange(change: HomeChange, apps: App[], names: Names): Entry {
  const { object, actor, verb } = change;
  const entry: Entry = {
    key: change.resourceVersion,
    at: change.at,
    subject: subjectOf(object, apps, names),
    text: describeChange(change, names),
    filter: 'people',
    // Those of a Secret are hashes, and the annotations of a User are JSON.
    differences:
      verb === 'update' && object.kind !== 'Secret'
        ? change.differences.filter(({ field }) => !/tile-order|app-requests/.test(field))
        : undefined,
  };
  if (object.kind === 'Token' && /^browser-[\da-f]{10}$/.test(object.name) && verb !== 'update') {
    const text = (verb === 'delete' ? texts.signedOut : texts.signedIn)(authorName(actor, names));
    return { ...entry, subject: texts.browser, href: paths.account, text };
  }
  if (object.kind !== 'App') return entry;
  const app = apps.find(({ metadata }) => metadata.namespace === object.namespace && metadata.name === object.name);
  return {
    ...entry,
    subject: app ? appName(app) : displayName(object.name),
    href: app && paths.app(object, 'changes'),
  };
}

/** None for events that tell a person nothing. */
export function entriesOfEvent(event: Event, apps: App[]): Entry[] {
  if (!isNotable(event)) return [];
  const { namespace, name } = event.involvedObject;
  // `photos-old-web` belongs to `photos-old`, not to `photos`.
  const [app] = apps
    .filter(({ metadata }) => metadata.namespace === namespace && `${name}-`.startsWith(`${metadata.name}-`))
    .sort((a, b) => b.metadata.name.length - a.metadata.name.length);
  const text = app && describeEvent(event, app.metadata.name);
  if (!text) return [];
  const key = event.metadata.uid ?? event.metadata.name;
  const filter = event.type === 'Warning' ? 'problems' : 'everything';
  return [
    { key, at: event.lastTimestamp, subject: appName(app), href: paths.app(app.metadata, 'status'), text, filter },
  ];
}
