import type { App, Revision, Snapshot } from '../../../api/resources';
import { useParts } from '../use-app';

/** The images of all services, or only of the one that is named. */
export function imagesOfRevision(revisions: Revision[], name?: string | null, service?: string | null): string[] {
  const images = revisions.find(({ metadata }) => metadata.name === name)?.spec.images ?? [];
  return [
    ...new Set(images.filter((image) => !service || image.service === service).map(({ reference }) => reference)),
  ];
}

/** The copies of an app's data that can be put back, newest first, each with the images that wrote it. */
export function useCopies(app: App) {
  const snapshots = useParts<Snapshot>(app, 'snapshots');
  const revisions = useParts<Revision>(app, 'revisions');
  const copies = snapshots.items
    .filter(({ metadata, status }) => status?.verified && !metadata.deletionTimestamp)
    .sort((a, b) => (b.status?.takenAt ?? '').localeCompare(a.status?.takenAt ?? ''))
    .map((snapshot) => ({ ...snapshot, images: imagesOfRevision(revisions.items, snapshot.spec.revision) }));
  return {
    copies,
    runningImages: imagesOfRevision(revisions.items, app.status?.revision),
    isComplete: snapshots.isComplete && revisions.isComplete,
  };
}
