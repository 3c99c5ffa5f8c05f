//! Turns a user's choice of drives into an Erasure and its Disk or BackupTarget. The machine checks the drives again
//! before it erases them.

use std::sync::Arc;

use axum::http::StatusCode;
use hearth_agent_client::approvals::Grant;
use hearth_api::resource::kind_by_name;
use hearth_api::storage::{EraseRequest, erasure_name};
use hearth_backends::disks::find_confirmed;
use hearth_controllers::storage::erasure::needed_file_systems;
use hearth_engine::store::{Deletion, Preconditions};
use hearth_engine::{Key, Object, WriteError};
use hearth_kinds::backup_target::{DiskLocation, Location};
use hearth_kinds::{BackupTarget, BackupTargetSpec, Disk, DiskSpec, Erasure, ErasureSpec};
use hearth_meta::labels::API_VERSION;
use hearth_meta::labels::DISPLAY_NAME;
use hearth_meta::node::MAIN;
use hearth_meta::{OwnerReference, Reason, Text, text};
use hearth_wire::ApiError;

use super::{find_uuid, node_of_disk};
use crate::auth::sign_in::{internal, invalid};
use crate::backups::api_error;
use crate::endpoint::JsonBody;
use crate::http::apps::approvals;
use crate::http::machine_backends;
use crate::http::state::{Authorized, ServerAccess};

pub(super) async fn create(
    Authorized(access): Authorized,
    body: JsonBody<EraseRequest>,
) -> Result<StatusCode, ApiError> {
    let request = body.parse()?;
    let spec = check_drives(&access, &request).await?;
    let name = if request.for_backups { erasure_name(&request.disk) } else { request.disk.clone() };
    let mut erasure = Erasure::new(&name, spec);
    let owner = if request.for_backups {
        create_owner(&access, &new_target(&erasure.spec, request.display_name), &erasure).await?
    } else if request.replacement {
        prepare_mirror(&access, &request.disk).await?
    } else {
        let ErasureSpec { disk, uuid, node, .. } = erasure.spec.clone();
        let disk = Disk::new(&disk, DiskSpec { uuid: Some(uuid), node, ..DiskSpec::default() });
        create_owner(&access, &disk, &erasure).await?
    };
    // So one approval covers both, and removing the owner withdraws the request.
    erasure.metadata.owner_references = Some(vec![OwnerReference {
        api_version: API_VERSION.to_owned(),
        kind: owner.kind.clone(),
        name: request.disk,
        uid: owner.uid().to_owned(),
        ..OwnerReference::default()
    }]);
    let erasure = write(&access, &erasure, false).await?;
    if let Some(password) = request.password.filter(|_| access.state().mirror().is_some()) {
        // The grant of the Erasure names the fingerprints that the caller has sent, and so what they were shown.
        let grants = [Grant::list(&erasure), Grant::list(&owner)].concat();
        approvals::approve(&access, grants, password).await?;
    }
    Ok(StatusCode::NO_CONTENT)
}

/// Returns what to erase, if the drives are still what the user has confirmed.
async fn check_drives(access: &ServerAccess, request: &EraseRequest) -> Result<ErasureSpec, ApiError> {
    let (disk, drives) = (request.disk.clone(), request.drives.clone());
    let &EraseRequest { encrypted, replacement, for_backups, .. } = request;
    let machine = match request.node.clone().filter(|_| !replacement) {
        Some(node) => node,
        None if for_backups => MAIN.to_owned(),
        None => node_of_disk(access, &disk),
    };
    if for_backups && (drives.len() != 1 || encrypted || replacement || machine != MAIN) {
        let problem = text!(
            BackupDriveInvalid,
            "needs one drive on the main server, without `encrypted` or `replacement`; backups are \
             encrypted anyway"
        );
        return Err(invalid("forBackups", problem));
    }
    let uuid = if replacement { find_uuid(access, &disk)? } else { new_uuid()? };
    let attached =
        machine_backends::backends(access, &machine)?.disks.list_drives().await.map_err(api_error)?;
    let in_use = needed_file_systems(access.store(), replacement.then_some(&uuid));
    for (index, confirmed) in drives.iter().enumerate() {
        find_confirmed(&attached, confirmed, &in_use)
            .map_err(|problem| invalid(&format!("drives[{index}]"), Text::detail(problem)))?;
    }
    let node = Some(machine).filter(|node| node != MAIN);
    Ok(ErasureSpec { disk, uuid, drives, encrypted, replacement, node })
}

fn new_target(erasure: &ErasureSpec, display_name: Option<String>) -> BackupTarget {
    let disk = DiskLocation { uuid: erasure.uuid.clone(), path: "hearth".into() };
    let location = Location { disk: Some(disk), ..Location::default() };
    let mut target = BackupTarget::new(&erasure.disk, BackupTargetSpec { location, ..Default::default() });
    target.metadata.annotations = display_name.map(|name| [(DISPLAY_NAME.to_owned(), name)].into());
    target
}

/// Creates nothing if the Erasure would be refused.
async fn create_owner<K: hearth_meta::Resource>(
    access: &ServerAccess,
    owner: &K,
    erasure: &Erasure,
) -> Result<Arc<Object>, ApiError> {
    write(access, owner, true).await?;
    write(access, erasure, true).await?;
    write(access, owner, false).await
}

async fn prepare_mirror(access: &ServerAccess, name: &str) -> Result<Arc<Object>, ApiError> {
    let mirror = access.store().get(&Key::of::<Disk>("", name));
    let mirror =
        mirror.filter(|mirror| mirror.common().reason == Some(Reason::MirrorDegraded)).ok_or_else(|| {
            invalid(
                "disk",
                text!(MirrorNotDegraded, "must be a mirror with a missing drive; unplug the old drive first"),
            )
        })?;
    remove_earlier_attempt(access, name).await.map(|()| mirror)
}

fn new_uuid() -> Result<String, ApiError> {
    let mut random = [0; 16];
    getrandom::fill(&mut random).map_err(internal)?;
    Ok(uuid::Builder::from_random_bytes(random).into_uuid().to_string())
}

async fn write<K: hearth_meta::Resource>(
    access: &ServerAccess,
    new: &K,
    dry_run: bool,
) -> Result<Arc<Object>, ApiError> {
    let object = Object::from_typed(new);
    let key = object.key();
    access.store().create(object, &access.write_options(dry_run)).await.map_err(|error| refusal(error, &key))
}

async fn remove_earlier_attempt(access: &ServerAccess, name: &str) -> Result<(), ApiError> {
    let key = Key::of::<Erasure>("", name);
    let deletion = Deletion { key: key.clone(), preconditions: Preconditions::default() };
    match access.store().delete(deletion, &access.write_options(false)).await {
        Ok(_) | Err(WriteError::NotFound(_)) => Ok(()),
        Err(error) => Err(refusal(error, &key)),
    }
}

fn refusal(error: WriteError, key: &Key) -> ApiError {
    match kind_by_name(&key.kind) {
        Some(kind) => ApiError::from_write_error(error, &kind, &key.name),
        None => internal(error),
    }
}
