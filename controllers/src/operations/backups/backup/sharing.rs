//! Lets Backups that are due together share one stop or freeze of each app. The first Backup to reach an app copies its
//! `State` data, and offers that copy in its status. Backups to other targets upload the same copy.
//!
//! A Backup only uses a copy that was begun after the Backup was requested, so it never lacks an earlier write. The
//! app's machine checks that the copy is still sealed. If it is not, the Backup makes its own.

use hearth_engine::controller::spec_hash;
use hearth_engine::{Query, Store};
use hearth_kinds::backup::{ItemPhase, ItemStatus, SharedCopy};
use hearth_kinds::{App, Backup, Restore};
use hearth_meta::{SignedDuration, Time};

use crate::support::runs::{run_of, unfinished};
use crate::support::typed::ResourceExt;

/// `Files` data is read during the upload, and the snapshot gets the upload's time. Neither may be far from the time of
/// the `State` data.
const MAX_COPY_AGE: SignedDuration = SignedDuration::from_hours(2);

/// Begins a pending item. Returns `true` if it skips to the upload of another Backup's copy.
pub(super) fn begin(store: &Store, app: &App, backup: &Backup, item: &mut ItemStatus) -> bool {
    let app_hash = hash_app(store, app, item);
    // An item that already has a shared copy is pending again because it could not upload that copy.
    if item.shared_copy.is_none()
        && let Some(other) = find_offer(store, backup, &app_hash)
    {
        (item.phase, item.instance) = (ItemPhase::Uploading, other.instance);
        (item.shared_copy, item.warnings) = (other.shared_copy, other.warnings);
        return true;
    }
    let others = unfinished::<Backup>(store)
        .filter(|other| other.spec_of::<Backup>().is_some_and(|spec| spec.target != backup.spec.target));
    let shared_with = Vec::from_iter(others.map(|other| other.uid().to_owned()));
    item.warnings.clear();
    item.shared_copy = (!shared_with.is_empty()).then(|| SharedCopy {
        backup: backup.name().to_owned(),
        started_at: Time(store.clock().now()),
        shared_with,
        app_hash,
    });
    false
}

/// Returns the name of the other Backup whose copy the item uploads, if there is one.
pub(super) fn find_owner(backup: &Backup, item: &ItemStatus) -> Option<String> {
    item.shared_copy.as_ref().filter(|copy| copy.backup != backup.name()).map(|copy| copy.backup.clone())
}

/// Returns the item with the newest copy that this Backup may upload. Each copy of an app replaces the previous one.
fn find_offer(store: &Store, backup: &Backup, app_hash: &str) -> Option<ItemStatus> {
    let is_usable = |copy: &SharedCopy| {
        copy.app_hash == app_hash
            && copy.shared_with.iter().any(|uid| uid == backup.uid())
            && store.age_of(copy.started_at.0) < MAX_COPY_AGE
    };
    let backups = store.list(&Query::of::<Backup>()).items;
    let items = backups.iter().filter_map(|other| run_of(other)).flat_map(|run| &run.items);
    items
        .filter(|item| item.stopped_milliseconds.is_some() || item.frozen_milliseconds.is_some())
        .filter(|item| item.shared_copy.as_ref().is_some_and(is_usable))
        .max_by_key(|item| item.shared_copy.as_ref().map(|copy| copy.started_at.0))
        .cloned()
}

/// Changes when the app is reconfigured, updated, rolled back, restored or migrated. An earlier copy may then not match
/// the app's `Files` data.
fn hash_app(store: &Store, app: &App, item: &ItemStatus) -> String {
    let restores = store.list(&Query::of::<Restore>()).items;
    let restored = Vec::from_iter(restores.iter().filter_map(|restore| {
        restore.spec_of::<Restore>().filter(|spec| !spec.test)?;
        let found = run_of(restore)?.items.iter().find(|other| other.item == item.item)?;
        Some((restore.uid(), found.phase))
    }));
    let version = app.status.as_ref().map(|status| (&status.revision, &status.update));
    spec_hash(&(app.uid(), app.metadata.generation, &item.node, version, restored))
}
