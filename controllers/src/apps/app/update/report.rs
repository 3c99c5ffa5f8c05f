//! Shows an app's current or last update or rollback in the App's status and events.
//!
//! The facts come from the journal, the file that tracks the app's versions. Its `transaction` is the update in
//! progress, and its `hold` is a version that is not installed again automatically, because it failed or was rolled
//! back. A request is an annotation with which a user starts an update or a rollback.

use hearth_engine::controller::StatusEvent;
use hearth_engine::store::EventKind;
use hearth_kinds::AppStatus;
use hearth_kinds::app::{AppData, ImageUpdate, UpdatePhase, UpdateStatus, UpdateTrigger};
use hearth_meta::{Text, Time, Timestamp, text};

use super::data::volume_path;
use super::journal::{Journal, Transaction};
use super::machine::{Ending, Stage};
use crate::apps::app::data_folders;
use crate::apps::app::observe::AppObservation;

/// Adds the update, the requests and the data classes to a status.
pub(in crate::apps::app) fn add_to_status(status: &mut AppStatus, observed: &AppObservation) {
    let journal = &observed.updates.journal;
    let hold = journal.hold.as_ref();
    status.update = journal.transaction.as_ref().map(in_progress).or_else(|| journal.last.clone());
    if let Some(update) = &mut status.update {
        let snapshot = update.snapshot.as_ref().and_then(|name| observed.children.snapshot(name));
        let usable =
            snapshot.filter(|snapshot| snapshot.is_usable() && update.phase == UpdatePhase::Succeeded);
        update.undo_until = usable.and_then(|snapshot| snapshot.status.as_ref()?.expires_at.clone());
        update.deadline = super::deadline::find(observed).map(Time);
        update.held = hold.is_some() && update.phase.is_finished();
        update.held_images = hold.and_then(|hold| hold.version.pinned_images()).unwrap_or_default();
        update.failures = hold.map_or(0, |hold| hold.failures);
    }
    status.image_update = journal.image_update.clone().or(status.image_update.take());
    let closed = journal.closed_requests.iter().filter_map(|(name, values)| Some((name, values.first()?)));
    let accepted = closed.chain(journal.transaction.iter().flat_map(|transaction| &transaction.requests));
    status.observed_requests = accepted.map(|(name, value)| (name.clone(), value.clone())).collect();
    status.last_hook.clone_from(&journal.last_hook);
    status.warnings.extend(journal.last_hook.as_ref().and_then(crate::apps::app::hooks::describe_failure));
    add_data(status, observed);
}

/// Adds the app's data directories with their classes (State, Files or Cache), the held version, and warnings about
/// both.
fn add_data(status: &mut AppStatus, observed: &AppObservation) {
    let Some(rendering) = observed.rendering() else { return };
    let (journal, declared) = (&observed.updates.journal, observed.updates.declared.as_ref());
    let class =
        |path: &str| declared.and_then(|it| it.version.data.get(path)).or(rendering.version.data.get(path));
    let paths = rendering.data_paths();
    let data = |path: &&str| AppData {
        folder: data_folders::find(rendering.app(), path).cloned(),
        ..AppData::new(*path, class(path).copied().unwrap_or_default())
    };
    status.data = paths.iter().map(data).collect();
    status.held_version = super::held_version::find(observed);
    if journal.transaction.is_some() {
        return;
    }
    if declared.is_some_and(|declared| journal.holds_source(&declared.version)) {
        status.warnings.push(text!(
            DeclaredVersionHeld,
            "The configured version is on hold, and an earlier version is running"
        ));
        status.warnings.extend(status.held_version.as_ref().and_then(|held| held.describe_waiting(None)));
    } else if journal.current.is_some() {
        let unknown =
            rendering.app().spec.data.iter().filter(|data| !paths.contains(volume_path(&data.path)));
        let warning = |data: &AppData| {
            text!(
                DataPathUnused,
                "spec.data: {path} has no effect because no service mounts it",
                path = data.path
            )
        };
        status.warnings.extend(unknown.map(warning));
    }
}

fn in_progress(transaction: &Transaction) -> UpdateStatus {
    let Transaction { from, to, .. } = transaction;
    let service = to.changed_services(from).find(|service| from.images.contains_key(*service));
    UpdateStatus {
        phase: phase(transaction.stage),
        trigger: transaction.trigger,
        from_revision: from.revision.clone().unwrap_or_default(),
        to_revision: to.revision.clone(),
        from_version: from.label(service),
        to_version: to.label(service),
        started_at: transaction.started_at.clone(),
        deadline: None,
        finished_at: None,
        downtime_seconds: None,
        snapshot: transaction.snapshot.clone(),
        undo_until: None,
        held: false,
        held_images: Vec::new(),
        failures: 0,
        message: transaction.message.clone(),
        trial: super::trial::report(transaction),
        hazards: transaction.hazards.clone(),
        saved_logs: Vec::new(),
        warnings: transaction.warnings.clone(),
    }
}

pub(super) fn finished(transaction: &Transaction, now: Timestamp) -> UpdateStatus {
    let downtime_seconds =
        transaction.closed_at.as_ref().map(|closed| now.duration_since(closed.0).as_secs().max(0));
    let saved_logs = transaction.logs.services();
    UpdateStatus { finished_at: Some(Time(now)), downtime_seconds, saved_logs, ..in_progress(transaction) }
}

fn phase(stage: Stage) -> UpdatePhase {
    match stage {
        Stage::Pulling => UpdatePhase::Pulling,
        Stage::Trying => UpdatePhase::Trying,
        Stage::Checking => UpdatePhase::Checking,
        Stage::Stopping => UpdatePhase::Stopping,
        Stage::Snapshotting => UpdatePhase::Snapshotting,
        Stage::Migrating => UpdatePhase::Migrating,
        Stage::Starting | Stage::Reopening(Ending::Succeeded) => UpdatePhase::Starting,
        Stage::Restoring | Stage::Reverting | Stage::Reopening(_) => UpdatePhase::Restoring,
        Stage::Finished(Ending::Succeeded) => UpdatePhase::Succeeded,
        Stage::Finished(Ending::RolledBack) => UpdatePhase::RolledBack,
        Stage::Finished(Ending::Aborted | Ending::Dropped) => UpdatePhase::Aborted,
    }
}

/// Builds the result of a request to pull the images again.
pub(super) fn image_update(transaction: &Transaction, request: &str, ending: Ending) -> ImageUpdate {
    let changed = transaction.to.changed_services(&transaction.from).filter(|_| ending == Ending::Succeeded);
    ImageUpdate {
        requested_at: request.to_owned(),
        services: changed.cloned().collect(),
        error: transaction.message.clone(),
    }
}

/// Describes the stage that the journal begins, to follow "Begin" and "Began". Returns `None` if the transaction ends.
pub(in crate::apps::app) fn activity(journal: &Journal) -> Option<Text> {
    let transaction = journal.transaction.as_ref()?;
    Some(match transaction.stage {
        Stage::Pulling => text!(ActivityPulling, "pulling the update's images"),
        Stage::Trying => super::trial::describe(transaction),
        Stage::Checking => text!(ActivityChecking, "checking the update"),
        Stage::Stopping if transaction.is_rollback() => {
            text!(ActivityStoppingForRollback, "stopping the app for a rollback")
        }
        Stage::Stopping => text!(ActivityStopping, "stopping the app for an update"),
        Stage::Snapshotting => text!(ActivityCopying, "copying the app's data"),
        Stage::Migrating => text!(ActivityMigrating, "migrating the app's databases"),
        Stage::Restoring | Stage::Reverting => text!(ActivityRestoring, "restoring the app's data"),
        Stage::Starting => text!(ActivitySwitching, "switching versions"),
        Stage::Reopening(_) | Stage::Finished(_) => text!(ActivityOpening, "bringing the app back online"),
    })
}

/// The event that reports how a transaction has ended.
pub(in crate::apps::app) fn event(before: Option<&AppStatus>, after: &AppStatus) -> Option<StatusEvent> {
    let before = before?;
    if let Some(update) =
        after.update.as_ref().filter(|update| has_just_ended(before.update.as_ref(), update))
    {
        return Some(ending_event(update));
    }
    let pull = after.image_update.as_ref().filter(|_| after.image_update != before.image_update)?;
    (pull.services.is_empty() && pull.error.is_none()).then(|| StatusEvent {
        kind: EventKind::Normal,
        reason: "ImagesUpToDate",
        message: text!(ImagesUpToDate, "All images are up to date"),
    })
}

/// Whether the update has just ended. After a transaction with nothing to do, the status shows an older update again,
/// which doesn't count.
fn has_just_ended(known: Option<&UpdateStatus>, update: &UpdateStatus) -> bool {
    let is_newer = |known: &UpdateStatus| {
        known.started_at < update.started_at
            || known.started_at == update.started_at && known.phase != update.phase
    };
    update.phase.is_finished() && known.is_none_or(is_newer)
}

fn ending_event(update: &UpdateStatus) -> StatusEvent {
    use EventKind::{Normal, Warning};

    let version = update.to_version.as_ref().filter(|_| update.to_version != update.from_version);
    let target = match (version, &update.to_revision) {
        (Some(version), _) => text!(ToVersion, " to version {version}"),
        (None, Some(revision)) => text!(ToRevision, " to revision {revision}"),
        (None, None) => Text::default(),
    };
    let is_rollback = update.trigger == UpdateTrigger::Rollback;
    let (kind, reason, message) = match (update.phase, is_rollback) {
        (UpdatePhase::Succeeded, true) => (Normal, "RolledBack", text!(RolledBack, "Rolled back{target}")),
        (UpdatePhase::Succeeded, false) => (Normal, "Updated", text!(AppUpdated, "Updated{target}")),
        (UpdatePhase::RolledBack, true) => {
            (Warning, "UpdateRolledBack", text!(RollbackUndone, "Reverted the rollback{target}."))
        }
        (UpdatePhase::RolledBack, false) => {
            (Warning, "UpdateRolledBack", text!(UpdateUndone, "Rolled back the update{target}."))
        }
        (_, true) => (Warning, "UpdateAborted", text!(RollbackAborted, "Aborted the rollback{target}.")),
        (_, false) => (Warning, "UpdateAborted", text!(UpdateAborted, "Aborted the update{target}.")),
    };
    let cause = update.message.clone().filter(|_| kind == Warning).unwrap_or_default();
    let message = message.followed_by(" ", cause);
    match update.warnings.first() {
        Some(warning) if kind == Normal => {
            StatusEvent { kind: Warning, reason, message: message.followed_by(". ", warning.clone()) }
        }
        _ => StatusEvent { kind, reason, message },
    }
}
