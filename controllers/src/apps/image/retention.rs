//! Decides which old images stay on the machine, so that an app can be rolled back without a registry.
//!
//! A Revision object records one installed version of an app, including its images. A Snapshot is a copy of the app's
//! data from one revision. An image is *kept* if its revision is still required, or if it fits into the app's size
//! budget. Each app has its own budget, so that one app's updates never remove the images that another needs.
//!
//! The App controller doesn't delete the Image objects of kept images, and the Image controller doesn't remove a kept
//! image after its tag has moved on.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

use hearth_engine::controller::{Unavailable, Watch};
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::revision::RevisionImage;
use hearth_kinds::{App, Image, Revision, Snapshot};
use hearth_meta::labels::OWNER_UID;

use crate::support::typed::ResourceExt;

/// Each app may keep 1 GiB of images in addition to those of its required revisions. A layer that several images share
/// is counted for each of them.
const BUDGET_BYTES: i64 = 1 << 30;

/// An app with its revisions, snapshots and Image objects.
pub(crate) struct History<'a> {
    pub(crate) app: &'a App,
    pub(crate) revisions: &'a [Arc<Revision>],
    pub(crate) snapshots: &'a [Arc<Snapshot>],
    pub(crate) images: &'a [Arc<Image>],
}

impl<'a> History<'a> {
    /// The images of the required revisions, and of as many others as fit into the budget, newest first.
    pub(crate) fn kept_images(&self) -> Vec<&'a RevisionImage> {
        let mut revisions: Vec<&'a Revision> = self.revisions.iter().map(AsRef::as_ref).collect();
        revisions.sort_by_key(|revision| (!self.is_required(revision), Reverse(revision.spec.number)));
        let (mut kept, mut digests, mut bytes) = (Vec::new(), BTreeSet::new(), 0);
        for revision in revisions {
            let added = revision.spec.images.iter().filter(|image| digests.insert(image.digest.clone()));
            let size: i64 = added.map(|image| self.size(image)).sum();
            bytes += if self.is_required(revision) { 0 } else { size };
            if bytes > BUDGET_BYTES {
                break;
            }
            kept.extend(&revision.spec.images);
        }
        kept
    }

    /// Whether a revision's images are kept regardless of the budget. That applies to the current revision, to both
    /// sides of the last update, and to a revision with a snapshot, whose data only those images may be able to read.
    /// During an update, it applies to all revisions.
    fn is_required(&self, revision: &Revision) -> bool {
        let Some(status) = &self.app.status else { return true };
        let name = revision.name();
        let is_part_of_update = status.update.as_ref().is_some_and(|update| {
            !update.phase.is_finished()
                || update.from_revision == name
                || update.to_revision.as_deref() == Some(name)
        });
        is_part_of_update
            || status.revision.as_ref().is_none_or(|current| current == name)
            || self.snapshots.iter().any(|snapshot| snapshot.spec.revision == name)
    }

    /// An earlier version of a tag is assumed to be as large as the present one.
    fn size(&self, kept: &RevisionImage) -> i64 {
        let mut images = self.images.iter().filter(|image| image.spec.reference == kept.reference);
        images.find_map(|image| image.status.as_ref()?.size_bytes).unwrap_or_default()
    }
}

/// Returns the digests of the images that any app keeps. All apps count, because several may use the same tag.
///
/// # Errors
/// A stored resource cannot be read.
pub fn kept_digests(store: &Store) -> Result<BTreeSet<String>, Unavailable> {
    let mut digests = BTreeSet::new();
    for app in store
        .read_all::<App>(&Query::of::<App>())
        .map_err(Unavailable)?
        .iter()
        .filter(|app| !app.is_terminating())
    {
        let owned = |kind: &str| Query::of_kind(kind).with_label(OWNER_UID, app.uid());
        let history = History {
            app,
            revisions: &store.read_all(&owned("Revision")).map_err(Unavailable)?,
            snapshots: &store.read_all(&owned("Snapshot")).map_err(Unavailable)?,
            images: &store.read_all(&owned("Image")).map_err(Unavailable)?,
        };
        digests.extend(history.kept_images().iter().map(|image| image.digest.clone()));
    }
    Ok(digests)
}

/// Watches the changes after which [`kept_digests`] may return fewer digests.
pub(super) fn watches() -> [Watch; 3] {
    let watch = |kind| Watch::new(kind, images_with_earlier_versions).if_changed(|_, _| false);
    let app = watch("App")
        .if_changed(|old, new| old.status_differs::<App, _>(new, |it| (&it.revision, &it.update)));
    [app, watch("Revision"), watch("Snapshot")]
}

fn images_with_earlier_versions(_changed: &Object, store: &Store) -> Vec<Key> {
    store.keys_where::<Image>(None, |image| image.status.as_ref().is_some_and(|it| !it.superseded.is_empty()))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use hearth_kinds::{Snapshot, SnapshotSpec};
    use serde_json::{Value, from_value, json};

    use super::{BUDGET_BYTES, History};

    fn object<K: serde::de::DeserializeOwned>(name: &str, spec: &Value, status: &Value) -> Arc<K> {
        Arc::new(from_value(json!({ "metadata": { "name": name }, "spec": spec, "status": status })).unwrap())
    }

    #[test]
    fn keeps_required_images_and_newest_within_budget() {
        // Six revisions of one tag; the last update led from 5 to 6.
        let revisions = [1, 2, 3, 4, 5, 6].map(|number| {
            let images = [json!({ "service": "web", "reference": "web", "digest": number.to_string() })];
            let spec = json!({ "app": "a", "number": number, "composeDigest": "", "images": images });
            object(&number.to_string(), &spec, &json!({}))
        });
        for (size, phase, copied, expected) in [
            (BUDGET_BYTES / 2, "Succeeded", "5", "6543"),
            (BUDGET_BYTES * 2, "Succeeded", "5", "65"),
            (BUDGET_BYTES * 2, "Succeeded", "1", "651"),
            (BUDGET_BYTES * 2, "Restoring", "5", "654321"),
        ] {
            let update = json!({
                "phase": phase, "trigger": "Manual", "fromRevision": "5", "startedAt": "2026-01-01T00:00:00Z",
            });
            let app = object("a", &json!({}), &json!({ "revision": "6", "update": update }));
            let snapshot =
                Snapshot::new("s", SnapshotSpec { revision: copied.into(), ..SnapshotSpec::default() });
            let history = History {
                app: Arc::as_ref(&app),
                revisions: &revisions,
                snapshots: &[Arc::new(snapshot)],
                images: &[object("web", &json!({ "reference": "web" }), &json!({ "sizeBytes": size }))],
            };
            let kept: String = history.kept_images().iter().map(|image| image.digest.as_str()).collect();
            assert_eq!(kept, expected);
        }
    }
}
