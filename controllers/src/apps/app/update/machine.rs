//! The state machine for updating an app to a new version, or rolling it back. One such attempt is a `Transaction`.
//!
//! ```text
//!                                 +-> Snapshotting -> (Migrating) -+
//! Pulling -> Checking -> Stopping +                                +-> Starting -> Reopening -> Finished
//!                                 +-> Restoring (a rollback) ------+      |            ^
//!                                                                         +> Reverting +
//! ```
//!
//! An update with a trial passes through `Trying` between `Pulling` and `Checking`.
//!
//! The transition to `Reopening` is the commit. Until then users have no access, so rolling back loses nothing.
//! Afterwards only a rollback that a user requests replaces data.

use hearth_kinds::app::UpdateTrigger;
use hearth_meta::labels::{PULL_REQUESTED_AT, RETRY_REQUESTED_AT, TRIAL_REQUESTED_AT};
use hearth_meta::{Text, Time, Timestamp};
use serde::{Deserialize, Serialize};

use super::journal::{Hold, Journal, Transaction};
use super::report;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(in crate::apps::app) enum Stage {
    /// Pulls the new images while the old version still runs.
    #[default]
    Pulling,
    /// Tries the new version on a copy of the data while the old version still runs.
    Trying,
    /// Checks that the update is safe, and that there is disk space for a snapshot.
    Checking,
    Stopping,
    Snapshotting,
    /// Converts database files for the new images.
    Migrating,
    /// Restores the snapshot that a user selected for a rollback.
    Restoring,
    Starting,
    /// Restores the data that the transaction began with, after a failure or a cancellation.
    Reverting,
    /// The outcome is final, and the app becomes reachable again.
    Reopening(Ending),
    Finished(Ending),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(in crate::apps::app) enum Ending {
    Succeeded,
    RolledBack,
    /// The transaction failed before the data was changed.
    Aborted,
    /// There was nothing to do, so the status keeps showing the previous update.
    Dropped,
}

/// What ends a stage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Event {
    Done,
    Failed(Text),
    /// A user has requested something else. That does not count as a failure of the new version.
    Cancelled(Cancellation),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Cancellation {
    /// The App was deleted.
    Deleted,
    /// A user requested a rollback.
    Undone,
    /// The spec or the update request has changed.
    Edited,
}

impl Stage {
    pub(super) fn ending(self) -> Option<Ending> {
        match self {
            Self::Reopening(ending) | Self::Finished(ending) => Some(ending),
            _ => None,
        }
    }
}

fn next_stage(transaction: &Transaction, event: &Event) -> Stage {
    use Ending::{Aborted, Dropped, RolledBack, Succeeded};
    use Event::{Cancelled, Done, Failed};
    use Stage::{
        Checking, Finished, Migrating, Pulling, Reopening, Restoring, Reverting, Snapshotting, Starting,
        Stopping, Trying,
    };

    let has_snapshot = transaction.snapshot.is_some();
    match (transaction.stage, event) {
        (Pulling, Done) if transaction.is_needless => Finished(Dropped),
        (Pulling, Done) if transaction.trial.is_some() => Trying,
        (Pulling | Trying, Done) => Checking,
        (Checking, Done) if has_snapshot => Stopping,
        (Stopping, Done) if transaction.restore_from.is_some() => Restoring,
        (Stopping, Done) => Snapshotting,
        (Snapshotting, Done) if !transaction.hazards.is_empty() || !transaction.reindexed.is_empty() => {
            Migrating
        }
        (Checking | Snapshotting | Migrating | Restoring, Done) => Starting,
        (Starting, Done) => Reopening(Succeeded),

        // The old version still serves.
        (Pulling | Trying | Checking, Cancelled(_)) => Finished(Dropped),
        (Pulling | Trying | Checking, Failed(_)) => Finished(Aborted),
        // The old version was stopped, but its data is unchanged.
        (Stopping | Snapshotting | Restoring, Failed(_) | Cancelled(_)) => Reopening(Aborted),
        // The new version may have changed the data.
        (Migrating | Starting, Failed(_) | Cancelled(_)) if has_snapshot => Reverting,
        (Migrating | Starting, Failed(_) | Cancelled(_)) | (Reverting, Done) => Reopening(RolledBack),
        // The snapshot is lost and a user has chosen another way. The data belongs to the new version.
        (Reverting, Failed(_) | Cancelled(_)) => Finished(Dropped),

        (Reopening(ending) | Finished(ending), _) => Finished(ending),
    }
}

/// The journal after an event.
pub(super) fn advance(
    journal: &Journal,
    mut transaction: Transaction,
    event: Event,
    now: Timestamp,
) -> Journal {
    let mut journal = journal.clone();
    let before = transaction.stage;
    transaction.stage = next_stage(&transaction, &event);
    if transaction.stage == Stage::Stopping {
        transaction.closed_at = Some(Time(now));
    }
    match (before, &event) {
        (Stage::Stopping, Event::Done) => transaction.needs_repair_if_reverted = journal.needs_repair,
        (Stage::Restoring, Event::Done) => journal.needs_repair = true,
        (Stage::Reverting, Event::Done) => journal.needs_repair = transaction.needs_repair_if_reverted,
        _ => {}
    }
    if before.ending().is_none() {
        transaction.record(event);
        if let Some(ending) = transaction.stage.ending() {
            commit(&mut journal, &transaction, ending);
        }
    }
    journal.transaction = None;
    match transaction.stage {
        Stage::Finished(Ending::Dropped) if before == Stage::Reverting => {
            journal.current = Some(transaction.to)
        }
        // The rollback that follows must not show the logs of an earlier update.
        Stage::Finished(Ending::Dropped) if transaction.cancellation == Some(Cancellation::Undone) => {
            journal.failed_logs = transaction.logs;
        }
        Stage::Finished(Ending::Dropped) => {}
        Stage::Finished(_) => {
            // A rollback to the running version only cancels or skips an update, whose logs still explain it.
            if transaction.is_rollback() && transaction.to.revision == transaction.from.revision {
                transaction.logs = std::mem::take(&mut journal.failed_logs);
            }
            journal.last = Some(report::finished(&transaction, now));
            journal.failed_logs = transaction.logs;
        }
        _ => journal.transaction = Some(transaction),
    }
    journal
}

/// Settles which version runs from now on, and which is held back.
fn commit(journal: &mut Journal, transaction: &Transaction, ending: Ending) {
    let is_rollback = transaction.trigger == UpdateTrigger::Rollback;
    let mut requests = transaction.requests.clone();
    if transaction.cancellation.is_some() && !is_rollback {
        // These requests stay open for the update that replaces this one. Consent to a migration does not.
        let open = [PULL_REQUESTED_AT, RETRY_REQUESTED_AT, TRIAL_REQUESTED_AT];
        requests.retain(|name, _| !open.contains(&name.as_str()));
    }
    if let Some(request) = requests.get(PULL_REQUESTED_AT) {
        journal.image_update = Some(report::image_update(transaction, request, ending));
    }
    journal.close_requests(requests);
    let Transaction { from, to, .. } = transaction;
    match ending {
        // Hold the new version here, because the rollback that follows would not know the digests that it undoes.
        _ if transaction.cancellation == Some(Cancellation::Undone)
            && !is_rollback
            && to.revision.is_some() =>
        {
            journal.hold = Some(Hold { is_undone: true, failures: 0, ..hold_failed(None, transaction) });
        }
        _ if transaction.cancellation.is_some() => {}
        Ending::Succeeded => {
            journal.hold = is_rollback.then(|| hold_undone(journal, transaction)).flatten();
            journal.current = Some(to.clone());
        }
        // If a tag could not be pulled again, there is no new version to hold back.
        Ending::RolledBack | Ending::Aborted if !is_rollback && !to.has_same_images(from) => {
            journal.hold = Some(hold_failed(journal.hold.take(), transaction));
        }
        Ending::RolledBack | Ending::Aborted | Ending::Dropped => {}
    }
}

fn hold_failed(earlier: Option<Hold>, Transaction { from, to, .. }: &Transaction) -> Hold {
    let source = to.is_other_release(from).then(|| to.source.clone());
    match earlier {
        // Without its images, nothing new is known about the version.
        Some(hold) if to.revision.is_none() && hold.source == source => {
            Hold { failures: hold.failures + 1, ..hold }
        }
        earlier => {
            let failures =
                earlier.filter(|hold| hold.version.has_same_images(to)).map_or(0, |hold| hold.failures);
            Hold { version: to.clone(), source, is_undone: false, failures: failures + 1 }
        }
    }
}

/// After a rollback, neither the spec nor a tag may bring back what was undone.
fn hold_undone(journal: &Journal, transaction: &Transaction) -> Option<Hold> {
    let Transaction { from, to, declared, .. } = transaction;
    // The newest digests that are known for the release in the spec.
    let mut known = journal.hold.iter().map(|hold| &hold.version).chain([from]);
    let version = known.find(|version| !version.is_other_release(declared)).unwrap_or(declared).clone();
    // A rollback that leads to the declared release must not hold back the spec's other edits.
    let leads_to_declared = declared.is_other_release(from) && !declared.is_other_release(to);
    let source = (declared.source != to.source && !leads_to_declared).then(|| declared.source.clone());
    let has_newer_digests = version.is_pinned() && !version.has_same_images(to);
    (source.is_some() || has_newer_digests).then_some(Hold { version, source, is_undone: true, failures: 0 })
}

#[cfg(test)]
mod tests;
