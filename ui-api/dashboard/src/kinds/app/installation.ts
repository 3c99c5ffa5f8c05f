/** Selects what belongs to the current installation of an app. Pure. */
import type { Change } from '../../api/history';
import type { Event } from '../../api/resources';

/** The audit log also has the entries of removed apps with the same name. `changes` are newest first. */
export function sinceInstallation<C extends Pick<Change, 'verb'>>(changes: C[]): C[] {
  const first = changes.findIndex(({ verb }) => verb === 'create' || verb === 'restore');
  return first < 0 ? changes : changes.slice(0, first + 1);
}

/** A failed update or rollback changes no configuration, so only an event records it. */
export function isFailedUpdate(
  { involvedObject, reason, lastTimestamp }: Pick<Event, 'involvedObject' | 'reason' | 'lastTimestamp'>,
  uid: string | undefined,
  installedAt: string,
): boolean {
  return (
    involvedObject.uid === uid &&
    (reason === 'UpdateRolledBack' || reason === 'UpdateAborted') &&
    Date.parse(lastTimestamp) >= Date.parse(installedAt)
  );
}
