//! Restores all that a lost machine had on another one. Only admins have the right to this path.
//!
//! It creates one Restore for each item that has none running, so a request can be repeated.

use std::collections::BTreeMap;

use axum::Json;
use axum::body::Bytes;
use axum::extract::Path;
use hearth_api::machine_recovery::{MachineRecovery, MachineRecoveryRequest, RecoveredItem};
use hearth_backends::BackendError;
use hearth_backends::saved_item::SavedItem;
use hearth_controllers::operations::backups::{LostItem, find_outage, list_lost};
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::{BackupTarget, Machine, Restore, RestoreSpec};
use hearth_wire::ApiError;

use super::state::{Authorized, ServerAccess};
use crate::auth::sign_in::{internal, invalid};
use crate::backups::api_error;

/// The backups of each target.
type Backups = BTreeMap<String, Vec<SavedItem>>;

/// `POST /hearth/v1/machines/{name}/recover`
pub(super) async fn recover(
    Authorized(access): Authorized,
    Path(name): Path<String>,
    body: Bytes,
) -> Result<Json<MachineRecovery>, ApiError> {
    let Json(MachineRecoveryRequest { to, dry_run, snapshots }) =
        Json::from_bytes(&body).map_err(|error| ApiError::bad_request(error.body_text()))?;
    let (store, mut recovery) = (access.store(), MachineRecovery::default());
    if find_outage(store, &name).is_none() {
        return Err(api_error(BackendError::Conflict(format!(
            "the machine {name} is connected, and its data is newer than any backup; use `hearth move APP MACHINE`"
        ))));
    }
    let lost = list_lost(store, &name, &to).await;
    if lost.is_empty() && store.get(&Key::of::<Machine>("", &name)).is_none() {
        let message = format!("this home has no machine {name:?}; `hearth machine list` shows the names");
        return Err(api_error(BackendError::NotFound(message)));
    }
    if let Some(outage) = find_outage(store, &to) {
        return Err(invalid("to", &format!("{outage}; choose a machine that is connected")));
    }
    let backups = list_backups(&access, &mut recovery.warnings).await;
    // Another target may have a much older one, to which nobody has agreed.
    if snapshots.iter().any(|id| backups.values().flatten().all(|it| it.snapshot != *id)) {
        let message = "a backup that was shown cannot be read any more, so nothing was restored; begin again";
        return Err(api_error(BackendError::Conflict(message.into())));
    }
    for item in lost {
        recovery.warnings.extend(item.original_on.as_ref().map(|node| {
            format!(
                "The machine {node} still has the original of {}. Only a recovery to that machine uses it, if it is complete and newer than the backup",
                item.item
            )
        }));
        let mut item = plan(store, item, (&backups, &snapshots), &recovery.items);
        item.restore = find_running(store, &item.item);
        if !dry_run && item.restore.is_none() && item.problem.is_none() {
            item.restore = Some(start(&access, &item, &to).await?);
        }
        recovery.items.push(item);
    }
    Ok(Json(recovery))
}

async fn list_backups(access: &ServerAccess, warnings: &mut Vec<String>) -> Backups {
    let mut all = Backups::new();
    for target in access.store().list(&Query::of::<BackupTarget>()).items {
        let name = target.name();
        let listed = match super::backup_targets::open(access, name) {
            Ok(target) => target.list_items().await.map_err(|error| error.message().to_owned()),
            Err(_) => Err(format!("see `hearth why backuptarget/{name}`")),
        };
        match listed {
            Ok(backups) => drop(all.insert(name.to_owned(), backups)),
            Err(cause) => warnings
                .push(format!("The target {name} may have newer backups, but cannot be read: {cause}")),
        }
    }
    all
}

/// Chooses among the backups of all targets. One that was shown before is kept.
fn plan(
    store: &Store,
    lost: LostItem,
    (backups, shown): (&Backups, &[String]),
    earlier: &[RecoveredItem],
) -> RecoveredItem {
    let mut all = Vec::from_iter(backups.values().flatten().filter(|it| it.label.item == lost.item).cloned());
    all.sort_by_key(|it| it.time.0);
    let snapshots = all.iter().map(|it| it.snapshot.clone()).filter(|id| shown.contains(id)).collect();
    let spec = RestoreSpec { item: lost.item.clone(), snapshots, ..RestoreSpec::default() };
    let chosen =
        crate::restore_choice::choose(store, &spec, &all).ok().and_then(|it| it.items.into_iter().next());
    let last = chosen.as_ref().and_then(|chosen| {
        let has_it = |saved: &[SavedItem]| saved.iter().any(|it| it.snapshot == chosen.snapshot);
        Some((backups.iter().find(|(_, saved)| has_it(saved))?.0, chosen))
    });
    let stays = |folder: &&String| !earlier.iter().any(|it| it.item == **folder && it.problem.is_none());
    let problem = match (last, lost.folders.iter().find(stays)) {
        (None, _) => Some("No backup has it".to_owned()),
        (_, Some(folder)) => Some(format!(
            "It uses {folder}, which cannot be restored there; take that folder from the app first"
        )),
        _ => lost.obstacle,
    };
    RecoveredItem {
        item: lost.item,
        target: last.map(|(target, _)| target.clone()),
        backup: last.map(|(_, it)| it.source.backup.clone()),
        time: last.map(|(_, it)| it.source.time.0.to_string()),
        snapshot: last.map(|(_, it)| it.snapshot.clone()),
        source: last.map(|(_, it)| it.source.clone()),
        restore: None,
        problem,
    }
}

fn find_running(store: &Store, item: &str) -> Option<String> {
    let restores = store.list(&Query::of::<Restore>()).items;
    let running = restores.iter().filter(|it| it.status()["finishedAt"].is_null());
    let is_recovery = |it: &Restore| {
        it.spec.item == item && it.spec.node.is_some() && it.spec.r#as.is_none() && !it.spec.test
    };
    running.filter_map(|it| it.typed().ok()).find(is_recovery)?.metadata.name
}

async fn start(access: &ServerAccess, item: &RecoveredItem, to: &str) -> Result<String, ApiError> {
    let spec = RestoreSpec {
        target: item.target.clone().unwrap_or_default(),
        backup: item.backup.clone(),
        snapshots: Vec::from_iter(item.snapshot.clone()),
        item: item.item.clone(),
        node: Some(to.to_owned()),
        ..RestoreSpec::default()
    };
    let mut restore = Object::from_typed(&Restore::new("", spec));
    (restore.metadata.name, restore.metadata.generate_name) = (None, Some("recover-".into()));
    let created = access.store().create(restore, &access.write_options(false)).await.map_err(internal)?;
    Ok(created.name().to_owned())
}
