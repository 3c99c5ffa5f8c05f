//! Deletes the data that a removed app has left.
//!
//! The app is restored, stopped, and then deleted, so that its controller deletes all that it had. If the server dies in
//! between, the app is listed as stopped and has all its data.
//!
//! While another app has its name, it cannot be restored. Its directories are then removed directly and its record last, so
//! that an interrupted deletion can be repeated.

use std::time::Duration;

use axum::http::StatusCode;
use hearth_backends::volumes::{DataDir, DataDirState};
use hearth_controllers::apps::app::{DataOwner, Record, find_data_owner, remove_snapshots};
use hearth_engine::Object;
use hearth_engine::store::{Deletion, Preconditions};
use hearth_kinds::{App, Container, DataPolicy, Database, Power, Snapshot, Volume};
use hearth_meta::{Text, text};
use hearth_wire::ApiError;

use super::adopt::{AdoptableApp, Adoption, adoptable_apps, removed_app_not_found};
use super::inventory::{Inventory, read_inventory};
use crate::backups::{conflict, not_found};

const POLL_INTERVAL: Duration = Duration::from_millis(100);
const MAX_POLLS: usize = 300;

fn unavailable(message: Text) -> ApiError {
    ApiError::new(StatusCode::SERVICE_UNAVAILABLE, "ServiceUnavailable", message)
}

fn backend_failed(cause: impl std::fmt::Display) -> ApiError {
    unavailable(Text::detail(cause))
}

pub(crate) async fn delete_data(adoption: Adoption<'_>, uid: &str) -> Result<(), ApiError> {
    let Adoption { store, backends, naming, .. } = adoption;
    let inventory = read_inventory(backends, naming).await.map_err(backend_failed)?;
    let app = adoptable_apps(store, &inventory).into_iter().find(|it| it.uid == uid && it.record.is_deleted);
    let app = app.ok_or_else(|| not_found(removed_app_not_found()))?;
    let (key, mut record) = (app.record.app.key(), app.record.clone());
    // A later user with the same username must not have the app even briefly. Only a database cannot be deleted without it.
    let is_of_earlier_user =
        find_data_owner(store, &record).await.map_err(backend_failed)? == DataOwner::Other;
    if store.get(&key).is_some() || is_of_earlier_user && !record.children.iter().any(Object::is::<Database>)
    {
        return delete_beside_namesake(&adoption, &record, &inventory).await;
    }
    let stopped = record
        .app
        .with_spec::<App>(|spec| (spec.state, spec.data_policy) = (Power::Stopped, DataPolicy::Delete));
    record.app = stopped.map_err(ApiError::internal)?;
    // A Snapshot that the removal has deleted would report missing data. The App deletes those that are still on disk.
    record.children.retain(|child| !child.is::<Container>() && !child.is::<Snapshot>());
    adoption
        .restore_record(&AdoptableApp { record: &record, ..app }, &inventory)
        .await
        .map_err(unavailable)?;
    // Before its controller has seen it, the App would be removed without its data.
    for _ in 0..MAX_POLLS {
        if store.by_uid(uid).is_some_and(|app| app.is_observed()) {
            let preconditions = Preconditions { uid: Some(uid.to_owned()), resource_version: None };
            let deleted = store.delete(Deletion { key, preconditions }, &adoption.options).await;
            return deleted.map(drop).map_err(backend_failed);
        }
        store.clock().sleep(POLL_INTERVAL).await;
    }
    Err(unavailable(text!(
        DataDeletionTimedOut,
        "the deletion timed out, and the app is now listed as stopped; remove it together with its data"
    )))
}

async fn delete_beside_namesake(
    Adoption { store, backends, .. }: &Adoption<'_>,
    record: &Record,
    inventory: &Inventory,
) -> Result<(), ApiError> {
    let uid = record.app.uid();
    let instance = inventory.instances.iter().find(|instance| instance.name == uid);
    let data_dirs = instance.map_or(&[][..], |instance| instance.data_dirs.as_slice());
    // Only the controller of a Database deletes an account with its rows.
    if record.children.iter().any(|child| child.is::<Database>()) {
        let message = text!(
            OldDatabaseBlocked,
            "the removed app's database cannot be deleted while another app with the same name is installed"
        );
        return Err(ApiError::new(StatusCode::CONFLICT, "AlreadyExists", message));
    }
    if let Some(owner) = data_dirs.iter().find_map(|listed| store.by_uid(&listed.marker)) {
        return Err(conflict(text!(
            KeptDataInUse,
            "this data is in use by {owner}; delete {owner} first",
            owner = owner.key()
        )));
    }
    if let Some(reason) = store.observe_only() {
        return Err(unavailable(text!(
            DeletionWhileObserving,
            "data cannot be deleted while the server is in observe-only mode: {reason}",
            reason = Text::detail(reason)
        )));
    }
    // The directories on a missing disk are not listed, and would stay without their record.
    let volumes = record.children.iter().filter_map(|child| child.spec_of::<Volume>());
    for path in Vec::from_iter(volumes.map(|volume| volume.path.clone())) {
        let state = backends.volumes.inspect(&DataDir { instance: uid.to_owned(), path }).await;
        if let DataDirState::DiskMissing(disk) = state.map_err(backend_failed)? {
            return Err(unavailable(text!(
                KeptDataDiskMissing,
                "the app's data is on the disk {disk}; connect the disk and try again"
            )));
        }
    }
    for listed in data_dirs {
        backends.volumes.remove(&listed.data_dir, &listed.marker).await.map_err(backend_failed)?;
        if store.is_uid_reserved(&listed.marker) {
            store.release_uid(&listed.marker).await.map_err(backend_failed)?;
        }
    }
    remove_snapshots(&*backends.snapshots, uid).await.map_err(backend_failed)?;
    backends.instance_files.remove_files(uid).await.map_err(backend_failed)
}
