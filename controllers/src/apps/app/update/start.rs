//! Decides when an app's update or rollback (a `Transaction`) begins, and when one in progress is canceled.
//!
//! A transaction begins when an annotation on the App requests it, when the spec declares a new version, or when an app
//! with automatic updates has lost its image. The journal is the file that tracks the app's versions. Its `hold` names
//! a version that failed or was rolled back, and so does not start an update by itself.

use hearth_engine::controller::Desired;
use hearth_kinds::App;
use hearth_kinds::app::{RequestedBuilds, RollbackRequest, UpdatePolicy, UpdateTrigger};
use hearth_meta::labels::{AUTOMATIC_REQUEST_PREFIX, ROLLBACK};
use hearth_meta::{Text, Time, text};

use super::data::{newest_snapshot_of, snapshot_for_rollback, state_paths};
use super::images::has_lost_image_for_good;
use super::journal::{Journal, Transaction};
use super::machine::{Cancellation, Event, Stage, advance};
use super::stages::{has_lost_snapshot, transaction_number};
use crate::apps::app::observe::AppObservation;
use crate::support::typed::ResourceExt;

/// The journal with a new transaction, if one is due.
pub(super) fn begin(desired: &Desired<App>, observed: &AppObservation) -> Option<Journal> {
    let journal = &observed.updates.journal;
    let current = journal.current.as_ref().filter(|_| !desired.deleting)?;
    let declared = observed.updates.declared.as_ref().map_or(current, |declared| &declared.version);
    let requests = journal.open_requests(&desired.object);
    let may_update = desired.object.spec.updates.as_ref().is_some_and(|it| it.policy == UpdatePolicy::Auto);
    let is_due = !requests.is_empty()
        || declared.is_other_release(current) && !journal.holds_source(declared)
        || may_update && journal.hold.is_none() && has_lost_image_for_good(observed);
    if !is_due {
        return None;
    }
    let is_automatic =
        !requests.is_empty() && requests.values().all(|it| it.starts_with(AUTOMATIC_REQUEST_PREFIX));
    let rollback = requests.get(ROLLBACK).cloned();
    let trigger = match rollback {
        Some(_) => UpdateTrigger::Rollback,
        None if is_automatic => UpdateTrigger::Auto,
        None => UpdateTrigger::Manual,
    };
    let mut transaction =
        Transaction { requests, ..Transaction::new(trigger, current, declared, Time(desired.now)) };
    if !transaction.requests.is_empty() && !transaction.is_rollback() {
        // A later request without a pull needs these builds too, because the local tags still name older ones.
        transaction.builds = RequestedBuilds::of(&desired.object.metadata);
    }
    if let Some(Err(refusal)) =
        rollback.map(|request| set_rollback_target(&mut transaction, &request, observed))
    {
        return Some(advance(journal, transaction, Event::Failed(refusal), desired.now));
    }
    // Snapshot names contain the transaction's number. Skip the numbers in use, in case the journal was deleted.
    // Otherwise an old Snapshot would be mistaken for this transaction's.
    let used = observed.children.snapshots.iter().filter_map(|snapshot| transaction_number(snapshot));
    let transactions = used.fold(journal.transactions, u64::max).saturating_add(1);
    transaction.trial = super::trial::begin(&transaction, desired, transactions);
    Some(Journal { transaction: Some(transaction), transactions, ..journal.clone() })
}

/// Sets the version and the data that a rollback returns to.
///
/// # Errors
/// Why it is refused.
fn set_rollback_target(
    transaction: &mut Transaction,
    request: &str,
    observed: &AppObservation,
) -> Result<(), Text> {
    let RollbackRequest { target, keep_data, .. } = RollbackRequest::parse(request);
    let children = &observed.children;
    let named_snapshot = children.snapshot(&target);
    let name = named_snapshot.map_or(&target, |snapshot| &snapshot.spec.revision);
    let version = match named_snapshot {
        // Nobody knows which version wrote that data, so the current version stays.
        Some(snapshot) if snapshot.has_unknown_version() => Some(&transaction.from),
        _ => observed.updates.journal.revisions.get(name),
    };
    transaction.to = version.cloned().ok_or_else(|| {
        text!(RollbackTargetUnknown, "{name} is not a kept revision or snapshot of this app")
    })?;
    let needs_data =
        !transaction.to.has_same_images(&transaction.from) && !state_paths(transaction, children).is_empty();
    if keep_data || named_snapshot.is_none() && !needs_data {
        return Ok(());
    }
    let revisions = || children.revisions.iter().map(AsRef::as_ref);
    let snapshots = children.snapshots.iter().map(AsRef::as_ref);
    let newest = || match children.revisions.iter().find(|revision| revision.name() == name) {
        Some(revision) => snapshot_for_rollback(revision, revisions(), snapshots),
        // The Revision was deleted after the request, but the journal still has its version.
        None => newest_snapshot_of(&[name], snapshots),
    };
    let snapshot = named_snapshot.or_else(newest).filter(|snapshot| snapshot.is_usable()).ok_or_else(|| {
        text!(RollbackDataGone, "The data snapshot for {name} is no longer available, and that version may not work with the current data; to \
             try anyway, roll back with keep-data")
    })?;
    transaction.restore_from = Some(snapshot.name().to_owned());
    Ok(())
}

/// Returns the reason to cancel the transaction, if there is one.
pub(super) fn cancellation(
    transaction: &Transaction,
    desired: &Desired<App>,
    observed: &AppObservation,
) -> Option<Cancellation> {
    let requests = observed.updates.journal.open_requests(&desired.object);
    let new_rollback =
        requests.get(ROLLBACK).filter(|request| transaction.requests.get(ROLLBACK) != Some(request));
    let is_possible = |request: &String| {
        set_rollback_target(&mut transaction.clone(), request, observed).is_ok()
            && (transaction.stage != Stage::Reverting || names_other_data(transaction, request, observed))
    };
    let declared = observed.updates.declared.as_ref();
    let is_edited = declared.is_some_and(|declared| declared.version.source != transaction.declared.source);
    match transaction.stage {
        // Half-restored data belongs to neither version, so a restore is never cancelled.
        Stage::Restoring => None,
        Stage::Reverting if !has_lost_snapshot(transaction, desired, observed) => None,
        _ if desired.deleting => Some(Cancellation::Deleted),
        _ if new_rollback.is_some_and(is_possible) => Some(Cancellation::Undone),
        Stage::Reverting | Stage::Reopening(_) => None,
        _ if transaction.is_rollback() => None,
        _ if is_edited => Some(Cancellation::Edited),
        Stage::Pulling | Stage::Trying if requests != transaction.requests => Some(Cancellation::Edited),
        _ => None,
    }
}

/// Whether a rollback request works without the transaction's own Snapshot. Any other request would fail after the
/// transaction was dropped, and so expose the failed version, or restore older data that nobody requested.
fn names_other_data(transaction: &Transaction, request: &str, observed: &AppObservation) -> bool {
    let RollbackRequest { target, keep_data, .. } = RollbackRequest::parse(request);
    keep_data || observed.children.snapshot(&target).is_some() && transaction.snapshot != Some(target)
}
