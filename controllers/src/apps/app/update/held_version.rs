//! Reports in an App's status that it runs another version than its spec declares. The declared version is then "held":
//! Hearth does not install it again by itself, for example because its update failed or was rolled back.
//!
//! The report names both versions and, if the declared one is older, the Snapshot to roll back to. The journal is the
//! file that records the app's versions, and a Revision is the object for one of them.

use hearth_kinds::App;
use hearth_kinds::app::HeldVersion;
use hearth_meta::Text;

use super::data::snapshot_for_rollback;
use super::version::Version;
use crate::apps::app::observe::AppObservation;
use crate::support::typed::ResourceExt;

/// Limits the size of the status.
const MAX_WAITING_CHANGES: usize = 50;

/// Returns the report, or `None` if no version is held or an update is in progress.
pub(super) fn find(observed: &AppObservation) -> Option<HeldVersion> {
    let journal = &observed.updates.journal;
    let (current, declared) = (journal.current.as_ref()?, &observed.updates.declared.as_ref()?.version);
    if journal.transaction.is_some() || !journal.holds_source(declared) {
        return None;
    }
    let is_changed = |service: &&String| reference(declared, service) != reference(current, service);
    let service = declared.images.keys().find(is_changed).or(current.images.keys().next());
    let name = |version: &Version| {
        let package =
            version.package_version.clone().filter(|_| declared.package_version != current.package_version);
        package.or_else(|| reference(version, service?).cloned()).unwrap_or_else(|| "-".to_owned())
    };
    let rollback_to = find_snapshot(observed, declared, current);
    let running_image = |service: &String| Some((service.clone(), reference(current, service)?.clone()));
    Some(HeldVersion {
        declared: name(declared),
        running: name(current),
        rollback_to,
        running_images: declared.images.keys().filter(is_changed).filter_map(running_image).collect(),
        waiting_changes: find_waiting_changes(observed, declared, current).unwrap_or_default(),
    })
}

fn find_waiting_changes(
    observed: &AppObservation,
    declared: &Version,
    current: &Version,
) -> Option<Vec<String>> {
    let (sources, hold) = (&observed.updates.sources, observed.updates.journal.hold.as_ref()?);
    let [in_spec, mut in_files] = sources.compare(&declared.source, &current.source)?;
    if declared.has_other_package(current) {
        // A package's files are part of its version, except for what was edited during the hold.
        let [_, edited] = sources.compare(&declared.source, &hold.version.source).unwrap_or_default();
        in_files.retain(|path| edited.contains(path));
    }
    Some(in_spec.into_iter().chain(in_files).take(MAX_WAITING_CHANGES).collect())
}

/// Describes, for a preview, the changes that would wait and that the status doesn't list yet.
pub(in crate::apps::app) fn describe_new_waits(app: &App, observed: &AppObservation) -> Option<Text> {
    let known = app.status.as_ref().and_then(|status| status.held_version.as_ref());
    find(observed).filter(|_| observed.updates.journal.open_requests(app).is_empty())?.describe_waiting(known)
}

fn reference<'a>(version: &'a Version, service: &str) -> Option<&'a String> {
    version.images.get(service).map(|image| &image.reference)
}

/// Returns the Snapshot with the declared version's data, if the app was once updated from that version. Returns `None`
/// if the declared version is the newer one, which takes an update instead of a rollback.
fn find_snapshot(observed: &AppObservation, declared: &Version, current: &Version) -> Option<String> {
    let (journal, children) = (&observed.updates.journal, &observed.children);
    children.revisions.iter().find_map(|revision| {
        let version = journal.revisions.get(revision.name())?;
        if declared.is_other_release(version) || version.downgraded_service(current).is_none() {
            return None;
        }
        let revisions = children.revisions.iter().map(AsRef::as_ref);
        let snapshot =
            snapshot_for_rollback(revision, revisions, children.snapshots.iter().map(AsRef::as_ref))?;
        Some(snapshot.name().to_owned())
    })
}
