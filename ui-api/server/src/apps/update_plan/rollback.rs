//! The plan of a rollback: which version runs afterwards, and on which data.

use hearth_api::update::{RollbackOptions, RollbackPlan, VersionChange};
use hearth_controllers::apps::app::snapshot_for_rollback;
use hearth_engine::controller::spec_hash;
use hearth_kinds::app::{DataClass, RollbackRequest, UpdatePhase, UpdateTrigger};
use hearth_kinds::{Revision, Snapshot};
use hearth_meta::labels::ROLLBACK;
use hearth_meta::{Problem, Reason, Text, Timestamp, text};
use kube::ResourceExt;

use super::{InstalledApp, image_changes, references};

/// What a user approves: the names of both Revisions, and that of the restored Snapshot.
pub(crate) fn digest(current: &str, target: &str, snapshot: Option<&str>) -> String {
    spec_hash(&(current, target, snapshot))
}

pub(crate) fn plan(installed: &InstalledApp, options: &RollbackOptions, now: Timestamp) -> RollbackPlan {
    try_plan(installed, options, now).unwrap_or_else(|message| RollbackPlan {
        change: VersionChange { problems: vec![Problem::new("to", message)], ..VersionChange::default() },
        ..RollbackPlan::default()
    })
}

fn try_plan(
    installed: &InstalledApp,
    options: &RollbackOptions,
    now: Timestamp,
) -> Result<RollbackPlan, Text> {
    let current = installed.current_revision().ok_or(text!(AppHasNotRun, "the app has not run yet"))?;
    let name = options.to.clone().map_or_else(|| default_target(installed, current), Ok)?;
    let named = find_snapshot(installed, &name);
    // Nobody knows which version wrote the data on a surviving disk, so the current version stays.
    let is_found = named.is_some_and(Snapshot::has_unknown_version);
    let target = installed.revision(named.map_or(&name, |snapshot| &snapshot.spec.revision));
    let target = target
        .or(is_found.then_some(current))
        .ok_or_else(|| text!(NotKept, "{name} is not available; {choices}", choices = choices(installed)))?;
    let mut change = VersionChange {
        from_version: installed.version_of(current),
        to_version: installed.version_of(target),
        images: image_changes(current, &references(target), &target.spec.images),
        data: installed.status.data.clone(),
        ..VersionChange::default()
    };
    let needs_data = !change.images.is_empty() && !change.paths_of(DataClass::State).is_empty();
    // Replaced data may be months older than the update that is undone, so it has to be requested.
    let candidates = installed.snapshots.iter().filter(|it| options.to.is_some() || !it.is_reminder_due());
    let newest = snapshot_for_rollback(target, &installed.revisions, candidates);
    let snapshot = named.or(newest.filter(|_| needs_data)).filter(|_| !options.keep_data);
    if needs_data && options.keep_data {
        change.notes.push(text!(
            RollbackKeepsData,
            "That version may not be compatible with the current data. Hearth takes a snapshot of the data first."
        ));
    } else if needs_data && snapshot.is_none() {
        let message = text!(
            RollbackDataNotKept,
            "the snapshot for that version no longer exists; that version can only run with the current data, which may be \
             incompatible"
        );
        change.problems.push(Problem::new("keepData", message));
    }
    if !options.keep_data && needs_lost_snapshot(installed, named) {
        let message = text!(
            RollbackSnapshotLost,
            "the data from before the update cannot be restored; unless you choose another snapshot, the previous \
             version can only run with the data left by the failed update"
        );
        change.problems.push(Problem::new("keepData", message));
    }
    change.notes.extend(is_found.then(|| {
        text!(
            RollbackToFoundData,
            "The current version will run with the data that was found on the disk. If you updated the app after \
             its last backup, repeat that update first."
        )
    }));
    let is_current = target == current && snapshot.is_none();
    if installed.unfinished_update().is_some() {
        change.notes.push(text!(
            RollbackCancelsUpdate,
            "The update in progress is canceled, and its changes are rolled back."
        ));
    } else if is_current {
        change.notes.push(text!(
            RollbackSkipsVersion,
            "The version that is on hold is skipped. Newer versions will still be offered."
        ));
    }
    let (revision, snapshot_name) = (target.name_any(), snapshot.map(ResourceExt::name_any));
    change.digest = digest(&current.name_any(), &revision, snapshot_name.as_deref());
    let request = RollbackRequest {
        target: snapshot_name.clone().unwrap_or_else(|| revision.clone()),
        keep_data: options.keep_data,
        discard_database: options.discard_database,
    };
    change.requests.insert(ROLLBACK.to_owned(), request.annotation(&now.to_string()));
    let data_from = snapshot.and_then(|snapshot| snapshot.status.as_ref()?.taken_at.clone());
    Ok(RollbackPlan { change, revision, is_current, snapshot: snapshot_name, data_from })
}

/// Whether a failed update cannot restore its Snapshot, and no other one is named.
fn needs_lost_snapshot(installed: &InstalledApp, named: Option<&Snapshot>) -> bool {
    installed.status.common.reason == Some(Reason::DataMissing)
        && installed.unfinished_update().is_some_and(|update| {
            update.phase == UpdatePhase::Restoring
                && named.is_none_or(|named| named.metadata.name == update.snapshot)
        })
}

/// The Snapshot or Revision that undoes the last update or rollback. Older data is restored only by its name.
fn default_target(installed: &InstalledApp, current: &Revision) -> Result<String, Text> {
    // The spec has returned to an earlier version, which needs its own data.
    if let Some(snapshot) = installed.status.held_version.as_ref().and_then(|held| held.rollback_to.clone()) {
        return Ok(snapshot);
    }
    let update =
        installed.status.update.as_ref().ok_or(text!(NeverUpdated, "the app has never been updated"))?;
    let is_rollback = update.trigger == UpdateTrigger::Rollback;
    let snapshot = update.snapshot.as_ref().filter(|name| find_snapshot(installed, name).is_some());
    let has_switched = update.to_revision.as_ref() != Some(&update.from_revision) || snapshot.is_some();
    match update.phase {
        UpdatePhase::Succeeded if has_switched => Ok(snapshot.unwrap_or(&update.from_revision).clone()),
        phase if is_rollback && !phase.is_finished() => {
            Err(text!(RollbackInProgress, "a rollback is already in progress"))
        }
        phase if !is_rollback && (update.held || !phase.is_finished()) => Ok(current.name_any()),
        _ => Err(text!(
            NothingToUndo,
            "the last attempt left nothing to roll back; {choices}",
            choices = choices(installed)
        )),
    }
}

fn find_snapshot<'a>(installed: &'a InstalledApp, name: &str) -> Option<&'a Snapshot> {
    installed.snapshots.iter().find(|snapshot| snapshot.is_usable() && snapshot.name_any() == name)
}

fn choices(installed: &InstalledApp) -> Text {
    let snapshots = installed.snapshots.iter().filter(|it| it.is_usable()).map(ResourceExt::name_any);
    let names: Vec<String> = snapshots.chain(installed.revisions.iter().map(ResourceExt::name_any)).collect();
    text!(ChooseRollbackTarget, "choose a snapshot or a revision: {names}", names = names.join(", "))
}

#[cfg(test)]
mod tests {
    use hearth_kinds::revision::RevisionSpec;
    use hearth_kinds::{App, AppSpec, Revision};
    use hearth_meta::Timestamp;
    use serde_json::json;

    use super::{InstalledApp, RollbackOptions, plan};

    #[test]
    fn rollback_after_lost_snapshot_needs_keep_data() {
        let update = json!({
            "phase": "Restoring", "trigger": "Manual", "fromRevision": "notes-a", "snapshot": "notes-1-before",
            "startedAt": "2026-01-01T00:00:00Z",
        });
        let spec = json!({ "app": "notes", "number": 1, "composeDigest": "" });
        let revision = Revision::new("notes-a", serde_json::from_value::<RevisionSpec>(spec).unwrap());
        for (reason, keep_data, problems) in
            [("DataMissing", false, 1), ("DataMissing", true, 0), ("Applying", false, 0)]
        {
            let installed = InstalledApp {
                app: App::new("notes", AppSpec::default()),
                status: serde_json::from_value(json!({ "reason": reason, "update": update })).unwrap(),
                revisions: vec![revision.clone()],
                snapshots: Vec::new(),
            };
            let options = RollbackOptions { keep_data, ..RollbackOptions::default() };
            assert_eq!(
                plan(&installed, &options, Timestamp::UNIX_EPOCH).change.problems.len(),
                problems,
                "{reason}"
            );
        }
    }
}
